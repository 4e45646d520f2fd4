package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Writes zeros ahead of the log's end, into the reserved part of the current file, to make flushes cheaper. See
 * {@code docs/internals/durability.md}. PostgreSQL zero-fills its WAL segments for the same reason
 * ({@code wal_init_zero}). The zeros bypass the page cache, which they would only pollute.
 *
 * <p>The disk has to write every byte twice, so zeroing is done only on ext4 and XFS, where it was measured, and not
 * while flushes are large. Under load, it pauses after a slow write. It does not pause for small flushes, which write
 * most blocks many times anyway. Without zeros, a flush that starts a new block would take four times as long as other
 * flushes on a journaling file system.
 *
 * <p>Nothing depends on the zeros, and a failure to write them is harmless. Guarded by the lock of the
 * {@link WriteBuffer}.
 */
final class ZeroedSpace implements AutoCloseable {
    /**
     * Bytes written at a time between two flushes, which takes about 0.2 ms on a fast disk. Portions are no smaller
     * because the file system has bookkeeping to do for each one.
     */
    static final int PORTION_BYTES = StoreLayout.MIB / 2;

    /** How far the zeros should extend beyond the log's end. */
    static final int AHEAD_BYTES = 2 * StoreLayout.MIB;

    static final int LARGEST_FLUSH_BYTES = 256 * 1024;

    /** Flushes of at least this size indicate that the log is under load. */
    static final int LOADED_FLUSH_BYTES = 16 * 1024;

    /** A disk that takes longer to write a portion is slow, and cannot afford extra writes under load. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Bytes by which a log under load must grow before zeroing resumes on a slow disk. */
    static final int PAUSE_BYTES = 32 * StoreLayout.MIB;

    /** File systems that write blocks in place; btrfs, for example, never does. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private final NanoClock clock;
    private final ByteBuffer zeros =
            ByteBuffer.allocateDirect(PORTION_BYTES + FileSpace.PAGE_BYTES).alignedSlice(FileSpace.PAGE_BYTES);
    private boolean isOff;
    private Path path;
    private FileChannel channel;
    private long end;
    private long pausedUntil;

    ZeroedSpace(final Path directory, final NanoClock clock) {
        this.clock = clock;
        isOff = !isUseful(directory);
    }

    private static boolean isUseful(final Path directory) {
        try {
            final FileStore disk = Files.getFileStore(directory);
            return FILE_SYSTEMS.contains(disk.type()) && FileSpace.PAGE_BYTES % disk.getBlockSize() == 0;
        } catch (final IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Switches to another file. */
    void begin(final Path file) {
        CloseHelper.quietClose(channel);
        channel = null;
        path = file;
        end = 0;
        pausedUntil = 0;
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
        if (isOff
                || flushedBytes > LARGEST_FLUSH_BYTES
                || written < StoreFormat.FIRST_DOCUMENT // so far only Chronicle has written to the file
                || written < pausedUntil && flushedBytes >= LOADED_FLUSH_BYTES) {
            return;
        }
        final long from = Math.max(end, FileSpace.roundUp(written));
        final long to = from + PORTION_BYTES;
        if (to > reservedEnd || to > written + AHEAD_BYTES) {
            return;
        }
        final long startedNs = clock.nanoTime();
        try {
            write(from);
            end = to;
        } catch (final IOException | UnsupportedOperationException e) {
            // The file system lacks direct I/O, or the disk has failed. The next append will detect a failed disk.
            isOff = true;
        }
        if (clock.nanoTime() - startedNs > SLOW_NS) {
            pausedUntil = written + PAUSE_BYTES;
        }
    }

    private void write(final long from) throws IOException {
        if (channel == null) {
            channel = FileChannel.open(path, StandardOpenOption.WRITE, directOption());
        }
        writeZeros(channel, from, PORTION_BYTES);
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
