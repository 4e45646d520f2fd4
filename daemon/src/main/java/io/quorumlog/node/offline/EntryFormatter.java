package io.quorumlog.node.offline;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.stream.index.MessageCursor;
import java.time.Instant;
import org.agrona.DirectBuffer;

/**
 * Formats an entry as a readable line: {@code 12@3 2026-11-25T10:00:00.123Z client 5 "hello"}. Printable ASCII in the
 * payload is unchanged, except that backslashes and quotes are escaped with a backslash. Line feed, carriage return and
 * tab become {@code \n}, {@code \r} and {@code \t}, and all other bytes become {@code \xNN}. A truncated payload is
 * followed by the number of omitted bytes. A {@code MEMBERS} entry is decoded, and a message shows its stream, ID and fields. A pack shows the
 * ID and fields of each message. Not thread-safe.
 */
final class EntryFormatter {
    /** The default limit on the payload bytes shown. Each byte takes at most four characters. */
    static final int MAX_SHOWN_BYTES = 200;

    private final int maxShownBytes;
    private final MessageCursor message = new MessageCursor();
    private final StringBuilder line = new StringBuilder();

    /** @param maxShown the maximum number of payload bytes to show */
    EntryFormatter(final int maxShown) {
        this.maxShownBytes = maxShown;
    }

    /** Returns the line, including its line feed. The result is valid until the next call. */
    CharSequence of(final LogRecord entry, final boolean superseded) {
        line.setLength(0);
        line.append(entry.index()).append('@').append(entry.term()).append(' ');
        line.append(Instant.ofEpochMilli(entry.timestampMs())).append(' ');
        line.append(RecordKind.name(entry.kind())).append(' ');
        line.append(entry.payloadLength()).append(' ');
        final MembersEntry members = entry.kind() == RecordKind.MEMBERS
                ? MembersEntry.decode(entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength())
                : null;
        if (members != null) {
            line.append(MembersText.of(members));
        } else if (PlainRun.isRun(entry)) {
            line.append("carries plain entries up to ").append(MessageEntry.ms(entry));
        } else if (RecordKind.holdsMessages(entry.kind())) {
            appendQuoted(entry, LogRecord.HEADER_LENGTH + MessageEntry.NAME_OFFSET, MessageEntry.nameLength(entry));
            message.first(entry);
            do {
                line.append(' ').append(message.id()).append(' ');
                appendQuoted(entry, message.from(), message.length());
            } while (message.next(entry));
        } else {
            appendQuoted(entry, LogRecord.HEADER_LENGTH, entry.payloadLength());
        }
        return line.append(superseded ? " (superseded)\n" : "\n");
    }

    private void appendQuoted(final LogRecord entry, final int offset, final int length) {
        line.append('"');
        final int shown = Math.min(length, maxShownBytes);
        final DirectBuffer bytes = entry.buffer();
        for (int i = 0; i < shown; i++) {
            append(bytes.getByte(offset + i));
        }
        line.append('"');
        if (shown < length) {
            line.append(" and ").append(length - shown).append(" bytes more");
        }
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
