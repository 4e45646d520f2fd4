package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.state.FileStateRecord;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Finds the file in which to start reading. */
final class StartingPoint {
    private static final long NOT_WRITTEN = -1;

    private StartingPoint() {}

    /**
     * Returns the newest file that was started while the log ended before the index, so every version of that entry
     * comes later. If there is none, returns the first file of the log, or null if no file has a record yet.
     */
    static @Nullable LogFile find(final Path directory, final long index) throws FileChangedException {
        final int[] numbers = LogFile.numbers(directory);
        LogFile found = null;
        for (int i = numbers.length - 1; i >= 0; i--) {
            final LogFile file = LogFile.read(directory, numbers[i]);
            if (found != null && (file == null || file.number() != found.number() - 1)) {
                break; // Files before a gap are being deleted.
            }
            found = file;
            if (file != null
                    && (file.header().prevIndex() < index || file.header().resetsLog())) {
                break;
            }
        }
        return found;
    }

    /**
     * Checks that no client entry from the index on precedes the first file of the log. Internal entries may.
     *
     * @param skipsTrimmed whether deleted entries may precede it too. Entries that compaction has carried may not.
     * @return false if the node has not written the records yet that would tell
     */
    static boolean checkNothingMissed(final LogFile first, final long index, final boolean skipsTrimmed)
            throws FileChangedException {
        final long lastMissed = lastClientIndexBefore(first);
        if (lastMissed == NOT_WRITTEN) {
            return false;
        }
        if (lastMissed < Math.max(1, index)) {
            return true;
        }
        long wanted = index;
        if (skipsTrimmed) {
            final TrimPoints trimmed = TrimPoints.read(first);
            if (lastMissed < trimmed.firstPlainIndex()) {
                return true;
            }
            if (lastMissed >= trimmed.firstIndex() && first.header().resetsLog()) {
                return false; // The member has yet to receive the trim that deleted those entries, or kept them.
            }
            wanted = Math.max(index, trimmed.firstPlainIndex());
        }
        first.checkUnchanged();
        throw new TrimmedException(first.directory(), wanted, first.header().prevIndex() + 1);
    }

    /** Without a snapshot in the file, any earlier entry may be a client entry. */
    private static long lastClientIndexBefore(final LogFile first) throws FileChangedException {
        try (FileTailer tailer = FileTailer.open(first)) {
            LogRecord record = tailer.next();
            while (record != null && record.kind() != RecordKind.FILE_STATE) {
                record = tailer.next();
            }
            if (record == null && first.header().resetsLog() && !tailer.isAtEnd()) {
                return NOT_WRITTEN;
            }
            final FileStateRecord state = new FileStateRecord();
            return record != null && state.wrap(record.buffer()).isWellFormed()
                    ? state.lastClientIndex()
                    : first.header().prevIndex();
        }
    }
}
