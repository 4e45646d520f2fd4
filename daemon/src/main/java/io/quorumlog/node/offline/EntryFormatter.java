package io.quorumlog.node.offline;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import java.time.Instant;
import org.agrona.DirectBuffer;

/**
 * An entry as a line for a person: {@code 12@3 2026-11-25T10:00:00.123Z client 5 "hello"}. Of the payload, printable
 * ASCII stays as it is; a backslash and a quote stand behind a backslash; line feed, carriage return and tab are
 * {@code \n}, {@code \r} and {@code \t}; every other byte is {@code \xNN}. Bytes for which the line has no room are
 * counted. One thread.
 */
final class EntryFormatter {
    /** Most payload bytes shown, unless all are wanted. Each takes at most four characters of the line. */
    static final int MAX_SHOWN_BYTES = 200;

    private final int mostShown;
    private final StringBuilder line = new StringBuilder();

    /** @param mostShown how many bytes of a payload have room in the line */
    EntryFormatter(final int mostShown) {
        this.mostShown = mostShown;
    }

    /** @return valid until the next call; ends with a line feed */
    CharSequence of(final LogRecord entry, final boolean superseded) {
        line.setLength(0);
        line.append(entry.index()).append('@').append(entry.term()).append(' ');
        line.append(Instant.ofEpochMilli(entry.timestampMs())).append(' ');
        line.append(RecordKind.name(entry.kind())).append(' ');
        line.append(entry.payloadLength()).append(" \"");
        final int shown = Math.min(entry.payloadLength(), mostShown);
        final DirectBuffer bytes = entry.buffer();
        for (int i = 0; i < shown; i++) {
            append(bytes.getByte(LogRecord.HEADER_LENGTH + i));
        }
        line.append('"');
        if (shown < entry.payloadLength()) {
            line.append(" and ").append(entry.payloadLength() - shown).append(" bytes more");
        }
        return line.append(superseded ? " (superseded)\n" : "\n");
    }

    private void append(final byte b) {
        switch (b) {
            case '\\', '"' -> line.append('\\').append((char) b);
            case '\n' -> line.append("\\n");
            case '\r' -> line.append("\\r");
            case '\t' -> line.append("\\t");
            default -> {
                if (b >= ' ' && b < 0x7F) {
                    line.append((char) b);
                } else {
                    line.append("\\x");
                    line.append(Character.forDigit(b >> 4 & 15, 16));
                    line.append(Character.forDigit(b & 15, 16));
                }
            }
        }
    }
}
