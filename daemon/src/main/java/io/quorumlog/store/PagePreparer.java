package io.quorumlog.store;

import static io.quorumlog.store.ZeroingPolicy.AHEAD_BYTES;
import static io.quorumlog.store.ZeroingPolicy.PORTION_BYTES;

import io.quorumlog.store.os.AdvisedFile;
import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.FreezeGate;
import io.quorumlog.store.os.MappedPages;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Maps the pages ahead of the log's end, so that appends do not wait for page faults. Where the {@link ZeroingPolicy}
 * allows it, the empty pages are also written to disk. This changes no byte of the file, and nothing depends on it.
 */
final class PagePreparer implements AutoCloseable {
    private final ZeroingPolicy zeroing;
    private AdvisedFile file;
    private MappedPages pages;
    private FreezeGate gate;
    private long end;

    PagePreparer(final ZeroingPolicy zeroing) {
        this.zeroing = zeroing;
    }

    /** Switches to another file. */
    void begin(final Path path, final MappedPages mapped, final FreezeGate fileGate) {
        close();
        file = new AdvisedFile(path);
        pages = mapped;
        gate = fileGate;
        end = 0;
        zeroing.onNewFile();
    }

    /** End offset of the prepared pages, or 0 if there are none. */
    long end() {
        return end;
    }

    /** Prepares one portion if it is due, and more after a batch that used more. See {@link WritePath#prepare}. */
    void extend(final long batchBytes, final long used, final long reservedEnd, final boolean isFlushAwaited) {
        final long from = Math.max(end, FileSpace.roundUp(used));
        final long room = Math.min(reservedEnd, used + AHEAD_BYTES) - from;
        final long length = Math.min(room, batchBytes + PORTION_BYTES) / PORTION_BYTES * PORTION_BYTES;
        if (length <= 0) {
            return;
        }
        file.willNeed(from, length); // allocates small pages, in one call
        gate.pass();
        pages.makeWritable(from, from + length); // The write that needs these pages reports a failure.
        end = from + length;
        if (isFlushAwaited && zeroing.allows(batchBytes, used)) {
            zeroing.beforeWrite();
            file.writeBack(from, length);
            zeroing.afterWrite(used);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(file);
    }
}
