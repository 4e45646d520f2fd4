package io.quorumlog.store;

import io.quorumlog.store.os.MappedPages;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Implements a {@link WriteMode}. Guarded by the lock of the {@link FileAppender}. */
@NullMarked
interface WritePath extends AutoCloseable {
    /** Switches to a file that Chronicle has initialized and mapped. */
    void begin(Path file, MappedPages pages) throws IOException;

    /** Copies the documents in a range of the write buffer to the same offsets in the file. */
    void write(int from, int to) throws IOException;

    /** Called before Chronicle ends the file, whose records end at {@code end}. */
    void beforeRoll(int end) throws IOException;

    /**
     * Makes the next writes and flushes cheaper. Nothing depends on this, and it never fails.
     *
     * @param batchBytes size of the last batch of records
     * @param end end offset of the file's records
     * @param reservedEnd end offset of the file's reserved part
     * @param isFlushAwaited whether appends wait for flushes
     */
    void prepare(long batchBytes, long end, long reservedEnd, boolean isFlushAwaited);

    /** End offset of the prepared space, or 0 if there is none. For tests. */
    long preparedEnd();

    @Override
    void close();
}
