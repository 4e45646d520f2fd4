package io.quorumlog.log.recovery;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.PlainTrimPoint;
import java.util.function.LongConsumer;

/**
 * Extracts the remaining entries of a damaged log, for an operator who has no other copy. Unlike {@link Recovery}, it
 * continues past the damage, skipping broken records, unreadable files and missing files. It checks only each record's
 * checksum, so use {@link LogSurvey} for an intact log. Trimmed entries are not reported as a gap. A plain entry whose
 * record is gone comes from the run that carries it, if there is one.
 */
public final class Salvage {
    private final StoredFiles files;
    private final SupersededEntries truncations = new SupersededEntries();
    private final LogRecord record = new LogRecord();
    private final Crc32c crc = new Crc32c();
    private final FileHeaderRecord header = new FileHeaderRecord();
    private final FileStateRecord fileState = new FileStateRecord();
    private final PlainTrimPoint plainTrimPoint = new PlainTrimPoint();
    private final StoredRuns runs;
    private long last; // index of the previous entry
    private long trimmedBefore;

    /** Receives the remaining entries in write order. */
    public interface Visitor {
        /** @param entry valid only during this call */
        void onEntry(LogRecord entry, boolean superseded);

        /** Called for a range of indexes whose entries are lost. */
        void onGap(long from, long to);
    }

    private record WithoutGaps(Visitor visitor) implements Visitor {
        @Override
        public void onEntry(final LogRecord entry, final boolean superseded) {
            visitor.onEntry(entry, superseded);
        }

        @Override
        public void onGap(final long from, final long to) {}
    }

    private Salvage(final StoredFiles files) {
        this.files = files;
        runs = new StoredRuns(files, truncations);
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
        readAll(this::survey);
        readAll(position -> {
            if (!RecordKind.isEntry(record.kind())) {
                return;
            }
            final long index = record.index();
            visitAbsent(Math.max(from, last + 1), Math.min(to, index - 1), visitor);
            last = index;
            if (index >= from && index <= to) {
                visitor.onEntry(record, truncations.isSuperseded(position, index));
            }
        });
    }

    private void survey(final long position) {
        runs.add(position, record);
        trimmedBefore = Math.max(trimmedBefore, trimmedBefore());
        if (RecordKind.isEntry(record.kind())) {
            final long index = record.index();
            if (index <= last) {
                truncations.add(position, index);
                plainTrimPoint.truncateFrom(index);
            }
            last = index;
            plainTrimPoint.append(
                    record.kind(), index, record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength());
        } else if (record.kind() == RecordKind.FILE_STATE
                && fileState.wrap(record.buffer()).isWellFormed()) {
            plainTrimPoint.restore(fileState);
        }
    }

    /** Visits a range of indexes that have no record in the files. */
    private void visitAbsent(final long from, final long to, final Visitor visitor) {
        if (from > to) {
            return;
        }
        runs.visit(Math.max(from, plainTrimPoint.newest()), Math.min(to, trimmedBefore - 1), visitor);
        final long damagedFrom = Math.max(from, trimmedBefore);
        if (damagedFrom <= to) {
            visitor.onGap(damagedFrom, to);
            runs.visit(damagedFrom, to, new WithoutGaps(visitor));
        }
    }

    /** Passes the position of each intact record to the reader. */
    private void readAll(final LongConsumer reader) {
        last = 0;
        for (final int file : files.numbers()) {
            try (StoredFiles.Scan scan = files.scan(file)) {
                read(file, scan, reader);
            } catch (final StorageException unreadable) {
                // The file's unread entries are reported as a gap.
            }
        }
    }

    private void read(final int file, final StoredFiles.Scan scan, final LongConsumer reader) {
        StoredFiles.Found next = scan.next();
        while (next != StoredFiles.Found.END) {
            if (next == StoredFiles.Found.RECORD && isIntact(scan)) {
                reader.accept(RecordStream.position(file, scan.offset()));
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
                record.payloadLength() >= Long.BYTES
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
