package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.state.FileStateRecord;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Finds the file in which to start reading. */
final class StartingPoint {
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
     * @return false if the node has not written the snapshot yet that would tell
     */
    static boolean checkNothingMissed(final LogFile first, final long index) throws FileChangedException {
        try (FileTailer tailer = FileTailer.open(first)) {
            LogRecord record = tailer.next();
            while (record != null && record.kind() != RecordKind.FILE_STATE) {
                record = tailer.next();
            }
            if (record == null && first.header().resetsLog() && !tailer.isAtEnd()) {
                return false;
            }
            final FileStateRecord state = new FileStateRecord();
            if (record != null && state.wrap(record.buffer()).isWellFormed() && state.lastClientIndex() < index) {
                return true;
            }
            first.checkUnchanged();
            throw new TrimmedException(first.directory(), index, first.header().prevIndex() + 1);
        }
    }
}
