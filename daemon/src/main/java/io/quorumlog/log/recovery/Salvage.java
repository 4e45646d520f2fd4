package io.quorumlog.log.recovery;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.FileStateRecord;

/**
 * Extracts the remaining entries of a damaged log, for an operator who has no other copy. Unlike {@link Recovery}, it
 * continues past the damage, skipping broken records, unreadable files and missing files. It checks only each record's
 * checksum, so use {@link LogSurvey} for an intact log. Trimmed entries are not reported as a gap.
 */
public final class Salvage {
    private final StoredFiles files;
    private final SupersededEntries truncations = new SupersededEntries();
    private final LogRecord record = new LogRecord();
    private final Crc32c crc = new Crc32c();
    private final FileHeaderRecord header = new FileHeaderRecord();
    private final FileStateRecord fileState = new FileStateRecord();
    private long last; // index of the previous entry
    private long trimmedBefore;

    /** Receives the remaining entries in write order. */
    public interface Visitor {
        /** @param entry valid only during this call */
        void onEntry(LogRecord entry, boolean superseded);

        /** Called for a range of indexes whose entries are lost. */
        void onGap(long from, long to);
    }

    private interface EntryAt {
        void onEntry(long position, long index);
    }

    private Salvage(final StoredFiles files) {
        this.files = files;
    }

    /**
     * Reads the whole log twice.
     *
     * @param from lowest index
     * @param to highest index
     */
    public static void visit(final StoredFiles files, final long from, final long to, final Visitor visitor) {
        new Salvage(files).visit(from, to, visitor);
    }

    private void visit(final long from, final long to, final Visitor visitor) {
        readAll((position, index) -> {
            if (index <= last) {
                truncations.add(position, index);
            }
            last = index;
        });
        readAll((position, index) -> {
            final long missing = Math.max(Math.max(from, trimmedBefore), last + 1);
            if (missing <= Math.min(to, index - 1)) {
                visitor.onGap(missing, Math.min(to, index - 1));
            }
            last = index;
            if (index >= from && index <= to) {
                visitor.onEntry(record, truncations.isSuperseded(position, index));
            }
        });
    }

    private void readAll(final EntryAt reader) {
        last = 0;
        for (final int file : files.numbers()) {
            try (StoredFiles.Scan scan = files.scan(file)) {
                read(file, scan, reader);
            } catch (final StorageException unreadable) {
                // The file's unread entries are reported as a gap.
            }
        }
    }

    private void read(final int file, final StoredFiles.Scan scan, final EntryAt reader) {
        StoredFiles.Found next = scan.next();
        while (next != StoredFiles.Found.END) {
            if (next == StoredFiles.Found.RECORD && isIntact(scan)) {
                trimmedBefore = Math.max(trimmedBefore, trimmedBefore());
                if (RecordKind.isEntry(record.kind())) {
                    reader.onEntry(RecordStream.position(file, scan.offset()), record.index());
                }
                next = scan.next();
            } else {
                next = scan.resync(scan.offset());
            }
        }
    }

    /** The index below which all entries are deleted according to the current record, or 0 if it does not say. */
    private long trimmedBefore() {
        return switch (record.kind()) {
            case RecordKind.TRIM ->
                record.payloadLength() == Long.BYTES
                        ? record.buffer().getLong(LogRecord.HEADER_LENGTH, LITTLE_ENDIAN)
                        : 0;
            case RecordKind.FILE_HEADER ->
                header.wrap(record.buffer()).isWellFormed() && header.resetsLog() ? header.prevIndex() + 1 : 0;
            case RecordKind.FILE_STATE ->
                fileState.wrap(record.buffer()).isWellFormed() ? fileState.trimmedBefore() : 0;
            default -> 0;
        };
    }

    private boolean isIntact(final StoredFiles.Scan scan) {
        record.wrap(scan.record(), 0, scan.record().capacity());
        return record.isIntact(crc);
    }
}
