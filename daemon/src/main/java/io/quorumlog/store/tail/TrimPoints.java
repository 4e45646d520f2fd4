package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.StateMachine;

/**
 * The newest committed trim points in a directory. The first file's snapshot does not have them, because it is older than the trim that
 * deleted the files before it.
 *
 * @param firstIndex the index below which the log is trimmed
 * @param firstPlainIndex the index below which plain entries are deleted, and not carried
 */
record TrimPoints(long firstIndex, long firstPlainIndex) {
    /** Reads the records from the newest file that has a snapshot to the end of the log. */
    static TrimPoints read(final LogFile first) throws FileChangedException {
        final int[] numbers = LogFile.numbers(first.directory());
        for (int i = numbers.length - 1; i >= 0 && numbers[i] >= first.number(); i--) {
            final LogFile file = LogFile.read(first.directory(), numbers[i]);
            final StateMachine state = new StateMachine();
            if (file != null && (replay(file, state) || file.number() == first.number())) {
                return new TrimPoints(
                        state.trimPoint().value(), state.plainTrimPoint().value());
            }
        }
        throw new FileChangedException();
    }

    /** Returns whether the records included a snapshot. */
    private static boolean replay(final LogFile file, final StateMachine state) throws FileChangedException {
        final FileStateRecord snapshot = new FileStateRecord();
        boolean hasSnapshot = false;
        try (RecordCursor cursor = new RecordCursor(file)) {
            for (LogRecord record = cursor.next(); record != null; record = cursor.next()) {
                final byte kind = record.kind();
                if (RecordKind.isEntry(kind)) {
                    state.truncateFrom(record.index());
                }
                if (kind == RecordKind.TRIM) {
                    state.append(
                            kind, record.index(), record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength());
                } else if (kind == RecordKind.HARD_STATE) {
                    state.commitUpTo(record.index());
                } else if (kind == RecordKind.FILE_HEADER) {
                    state.commitUpTo(cursor.file().header().commitIndex());
                } else if (kind == RecordKind.FILE_STATE
                        && snapshot.wrap(record.buffer()).isWellFormed()) {
                    state.trimPoint().restore(snapshot);
                    state.plainTrimPoint().restore(snapshot);
                    hasSnapshot = true;
                }
            }
        }
        return hasSnapshot;
    }
}
