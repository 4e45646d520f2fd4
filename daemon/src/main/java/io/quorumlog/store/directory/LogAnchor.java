package io.quorumlog.store.directory;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.StoredFiles;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;

/**
 * Identifies a flushed hard-state record. {@link CopyDetector} stores an anchor in the BIRTH file, so that startup can
 * recognize older log files: they lack the record. Flushed records never change, so neither a crash nor an older
 * release invalidates an anchor.
 *
 * @param position of the record
 * @param checksum of the record
 * @param commitIndex the commit watermark in the record
 */
record LogAnchor(long position, int checksum, long commitIndex) {
    private static final Pattern TEXT = Pattern.compile("(?m)^record (\\d{1,18}) (-?\\d{1,10}) (\\d{1,18})$");

    /** Reads the anchor of the record at a position; null if no intact record is there. */
    static LogAnchor at(final StoredFiles files, final long position) {
        try (StoredFiles.Scan scan = files.scan(RecordStream.file(position), RecordStream.offset(position))) {
            final LogRecord record = nextIntact(scan);
            return record == null
                    ? null
                    : new LogAnchor(
                            position, record.buffer().getInt(LogRecord.CRC_OFFSET, LITTLE_ENDIAN), record.index());
        }
    }

    private static LogRecord nextIntact(final StoredFiles.Scan scan) {
        if (scan.next() != StoredFiles.Found.RECORD) {
            return null;
        }
        final DirectBuffer bytes = scan.record();
        final LogRecord record = new LogRecord().wrap(bytes, 0, bytes.capacity());
        return record.isIntact(new Crc32c()) ? record : null;
    }

    /** Finds the {@link #line} in a text; null if it has none. */
    static LogAnchor parse(final String text) {
        final Matcher line = TEXT.matcher(text);
        return line.find()
                ? new LogAnchor(
                        Long.parseLong(line.group(1)),
                        (int) Long.parseLong(line.group(2)),
                        Long.parseLong(line.group(3)))
                : null;
    }

    String line() {
        return "record " + position + " " + checksum + " " + commitIndex + "\n";
    }

    int file() {
        return RecordStream.file(position);
    }

    /** Whether the log holds the record, or continues from it. Retention may have deleted the record's own file. */
    boolean isReachedBy(final StoredFiles files) {
        boolean isReached = false;
        for (final int number : files.numbers()) {
            if (number == file()) {
                if (!equals(at(files, position))) {
                    return false;
                }
                isReached = true;
            } else if (number > file()) {
                try (StoredFiles.Scan scan = files.scan(number)) {
                    // The header holds the last index before the file. After a wipe, file numbers restart, so a file
                    // from an older backup can have a higher number.
                    final LogRecord header = nextIntact(scan);
                    if (header != null && header.index() < commitIndex) {
                        return false;
                    }
                    isReached |= header != null;
                }
            }
        }
        return isReached;
    }
}
