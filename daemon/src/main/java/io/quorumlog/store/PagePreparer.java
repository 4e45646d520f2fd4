package io.quorumlog.store;

import static io.quorumlog.store.ZeroingPolicy.AHEAD_BYTES;
import static io.quorumlog.store.ZeroingPolicy.PORTION_BYTES;

import io.quorumlog.store.os.AdvisedFile;
import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.FreezeGate;
import io.quorumlog.store.os.MappedPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullUnmarked;

/**
 * Puts the pages ahead of the log's end into the page cache, so that appends do not wait for them. Where the
 * {@link ZeroingPolicy} allows it, the empty pages are also written to disk. This changes no byte of the file, and
 * nothing depends on it.
 *
 * <p>The kernel tracks and flushes a mapped file in folios, which are groups of pages. Single pages keep small flushes
 * small. After a large batch, the new pages are grouped, which halves the kernel's work.
 */
@NullUnmarked
final class PagePreparer implements AutoCloseable {
    /** The folio size after batches that are at least this large. Larger folios save no more CPU time. */
    static final int FOLIO_BYTES = 32 * 1024;

    private final ZeroingPolicy zeroing;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(FOLIO_BYTES);
    private FileChannel channel;
    private AdvisedFile file;
    private MappedPages pages;
    private FreezeGate gate;
    private long end;

    PagePreparer(final ZeroingPolicy zeroing) {
        this.zeroing = zeroing;
    }

    /** Switches to another file. It is opened now, because its path may later lead to a file that has replaced it. */
    void begin(final Path path, final MappedPages mapped, final FreezeGate fileGate) throws IOException {
        close();
        channel = FileChannel.open(path, StandardOpenOption.WRITE);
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
        end = from + length;
        if (batchBytes >= FOLIO_BYTES && zeroing.writesInPlace()) {
            allocateFolios(from);
        } else {
            file.willNeed(from, length); // allocates single pages, in one call
            gate.pass();
            pages.makeWritable(from, end); // The write that needs these pages reports a failure.
        }
        if (isFlushAwaited && zeroing.allows(batchBytes, used)) {
            zeroing.beforeWrite();
            file.writeBack(from, length);
            zeroing.afterWrite(used);
        }
    }

    /** Overwrites the zeros up to {@link #end} with zeros, because only a write can choose the size of a folio. */
    private void allocateFolios(final long from) {
        try {
            if (channel.size() < end) {
                return; // Another process has truncated the file. Extending it would hide that from the next append.
            }
            for (long offset = from; offset < end; ) {
                final long length = Math.min(end - offset, FOLIO_BYTES - offset % FOLIO_BYTES);
                offset += channel.write(zeros.clear().limit((int) length), offset);
            }
        } catch (final IOException e) {
            // The write that needs these pages reports the failure.
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(file, channel);
    }
}
