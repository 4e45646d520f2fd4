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
 * Writes zeros ahead of the log's end, into the reserved part of the current file, to make flushes cheaper: see
 * {@code docs/internals/durability.md}. PostgreSQL fills its log's segments for the same reason ({@code wal_init_zero}). The
 * zeros go past the page cache, which they would only fill.
 *
 * <p>The disk has to write each byte twice. So this is done only on ext4 and XFS, with which it was measured, and not
 * while flushes are large. Under load it pauses after the disk took long for it. It does not pause for small flushes:
 * these write most blocks many times in any case. Without zeros, each flush that begins a block would take four times
 * as long as the others, on a file system with a journal.
 *
 * <p>Nothing depends on the zeros, and a failure to write them does no harm. Guarded by the lock of the
 * {@link WriteBuffer}.
 */
final class ZeroedSpace implements AutoCloseable {
    /**
     * Bytes written at a time, between two flushes. That takes some 0.2 ms on a good disk. They are not fewer, because
     * the file system takes note of each portion.
     */
    static final int PORTION_BYTES = StoreLayout.MIB / 2;

    /** How far the zeros are to be ahead of the log's end. */
    static final int AHEAD_BYTES = 2 * StoreLayout.MIB;

    static final int LARGEST_FLUSH_BYTES = 256 * 1024;

    /** Flushes of at least this size are those of a log under load. */
    static final int LOADED_FLUSH_BYTES = 16 * 1024;

    /** A disk that takes longer for a portion is slow: under load, each byte counts for it. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Bytes that the log grows by, under load, before a slow disk gets zeros again. */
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
        isOff = !isOfUse(directory);
    }

    private static boolean isOfUse(final Path directory) {
        try {
            final FileStore disk = Files.getFileStore(directory);
            return FILE_SYSTEMS.contains(disk.type()) && FileSpace.PAGE_BYTES % disk.getBlockSize() == 0;
        } catch (final IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Goes over to another file. */
    void begin(final Path file) {
        CloseHelper.quietClose(channel);
        channel = null;
        path = file;
        end = 0;
        pausedUntil = 0;
    }

    /** Where the zeros end; 0 if none were written. */
    long end() {
        return end;
    }

    /**
     * After a flush: writes a portion, if it is time.
     *
     * @param flushedBytes what the flush wrote
     * @param written where the file's content ends; zeros go behind that only
     * @param reservedEnd where the file's reserved part ends; zeros go before that only
     */
    void extend(final long flushedBytes, final long written, final long reservedEnd) {
        if (isOff
                || flushedBytes > LARGEST_FLUSH_BYTES
                || written < StoreFormat.FIRST_DOCUMENT // so far only Chronicle has stored to the file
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
            // The file system has no direct I/O, or the disk is broken. The next entries will meet a broken disk, too.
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

    /** Like {@link FileSpace#writeZeros}, but aligned, which direct I/O needs, and without garbage. */
    private void writeZeros(final FileChannel target, final long from, final int length) throws IOException {
        zeros.clear().limit(length);
        while (zeros.hasRemaining()) {
            target.write(zeros, from + zeros.position());
        }
    }

    /**
     * The option for direct I/O. It is found by its name, because newer compilers warn of its class, though its module
     * exports it.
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
     * Fills the page in which new content will end, before the content is written. If that page is not in the page
     * cache yet, the kernel would otherwise read the rest of it from the disk.
     *
     * @param from where the content begins: what stands before is in the file
     * @param to where it ends
     */
    void fillLastPage(final FileChannel cached, final long from, final long to) throws IOException {
        final long page = to - to % FileSpace.PAGE_BYTES;
        if (page >= from && to > page && to <= end) {
            writeZeros(cached, page, FileSpace.PAGE_BYTES);
        }
    }

    /** Ends this for good: a flush that hung may end when another process already has the log. */
    @Override
    public void close() {
        isOff = true;
        CloseHelper.quietClose(channel);
    }
}
