package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the records of consecutive files. Never skips a file. */
final class RecordCursor implements AutoCloseable {
    private FileTailer tailer;

    RecordCursor(final LogFile first) throws FileChangedException {
        tailer = FileTailer.open(first);
    }

    /** The file of the last record. */
    LogFile file() {
        return tailer.file();
    }

    /** Returns the next record, which is valid until the next call, or null if the node has not written it yet. */
    @Nullable
    LogRecord next() throws FileChangedException {
        final LogRecord record = tailer.next();
        if (record != null) {
            return record;
        }
        final LogFile file = file();
        final int number = file.number() + 1;
        // Listed first: a file is complete by the time that a later one exists.
        final boolean hasLaterFile = tailer.isAtEnd()
                && Arrays.stream(LogFile.numbers(file.directory())).anyMatch(other -> other > number);
        final LogFile following = LogFile.read(file.directory(), number);
        file.checkUnchanged();
        if (following == null) {
            if (hasLaterFile) {
                throw file.damaged("the next file is missing or empty");
            }
            return null;
        }
        if (!tailer.isAtEnd()) {
            final LogRecord late = tailer.next();
            if (late == null) {
                throw file.damaged("its last records are missing");
            }
            return late;
        }
        final FileTailer opened = FileTailer.open(following);
        tailer.close();
        tailer = opened;
        return tailer.next();
    }

    @Override
    public void close() {
        tailer.close();
    }
}
