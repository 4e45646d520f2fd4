package io.quorumlog.store;

import static io.quorumlog.store.ZeroingPolicy.AHEAD_BYTES;
import static io.quorumlog.store.ZeroingPolicy.PORTION_BYTES;

import io.quorumlog.store.os.FileSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;

/**
 * Writes zeros ahead of the log's end for the {@link DirectWritePath}, where the {@link ZeroingPolicy} allows it. The
 * zeros bypass the page cache, which they would only pollute. Nothing depends on them, and a failure to write them is
 * harmless.
 */
final class ZeroedSpace implements AutoCloseable {
    private final ZeroingPolicy zeroing;
    private final ByteBuffer zeros =
            ByteBuffer.allocateDirect(PORTION_BYTES + FileSpace.PAGE_BYTES).alignedSlice(FileSpace.PAGE_BYTES);
    private boolean isOff;
    private FileChannel channel;
    private long end;

    ZeroedSpace(final ZeroingPolicy zeroing) {
        this.zeroing = zeroing;
    }

    /** Switches to another file. It is opened now, because its path may later lead to a file that has replaced it. */
    void begin(final Path file) {
        CloseHelper.quietClose(channel);
        try {
            channel = isOff ? null : FileChannel.open(file, StandardOpenOption.WRITE, directOption());
        } catch (final IOException | UnsupportedOperationException e) {
            isOff = true; // The file system lacks direct I/O.
        }
        end = 0;
        zeroing.onNewFile();
    }

    /** End offset of the zeros, or 0 if none were written. */
    long end() {
        return end;
    }

    /**
     * Writes a portion of zeros after a flush, if one is due.
     *
     * @param flushedBytes bytes that the flush wrote
     * @param written end offset of the file's content; zeros are written only after it
     * @param reservedEnd end offset of the file's reserved part; zeros are written only before it
     */
    void extend(final long flushedBytes, final long written, final long reservedEnd) {
        if (isOff || !zeroing.allows(flushedBytes, written)) {
            return;
        }
        final long from = Math.max(end, FileSpace.roundUp(written));
        final long to = from + PORTION_BYTES;
        if (to > reservedEnd || to > written + AHEAD_BYTES) {
            return;
        }
        zeroing.beforeWrite();
        try {
            writeZeros(channel, from, PORTION_BYTES);
            end = to;
        } catch (final IOException | UnsupportedOperationException e) {
            // The next append will detect a failed disk.
            isOff = true;
        }
        zeroing.afterWrite(written);
    }

    /** Like {@link FileSpace#writeZeros}, but aligned for direct I/O, and allocation-free. */
    private void writeZeros(final FileChannel target, final long from, final int length) throws IOException {
        zeros.clear().limit(length);
        while (zeros.hasRemaining()) {
            target.write(zeros, from + zeros.position());
        }
    }

    /**
     * Returns the option for direct I/O. It is looked up by name because newer compilers warn about its class, even
     * though its module exports it.
     */
    private static OpenOption directOption() {
        try {
            for (final Object option :
                    Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants()) {
                if (option.toString().equals("DIRECT")) {
                    return (OpenOption) option;
                }
            }
        } catch (final ClassNotFoundException e) {
            throw new UnsupportedOperationException(e);
        }
        throw new UnsupportedOperationException();
    }

    /**
     * Zero-fills the page in which new content will end, before the content is written. Otherwise, if that page is not
     * cached, the kernel would read the rest of it from disk.
     *
     * @param from start offset of the content; everything before it is already in the file
     * @param to end offset of the content
     */
    void fillLastPage(final FileChannel cached, final long from, final long to) throws IOException {
        final long page = to - to % FileSpace.PAGE_BYTES;
        if (page >= from && to > page && to <= end) {
            writeZeros(cached, page, FileSpace.PAGE_BYTES);
        }
    }

    /** Disables zeroing permanently, because a hung flush may return after another process has opened the log. */
    @Override
    public void close() {
        isOff = true;
        CloseHelper.quietClose(channel);
    }
}
