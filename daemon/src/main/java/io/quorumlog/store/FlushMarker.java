package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;

/**
 * The {@code FLUSHED} file, which records how far the log has been flushed: a position and its checksum, 12 bytes in
 * all. The log's records hold the same information, but it is lost if the newest log file is lost. A log that ends
 * before the marked position has lost records, which a crash alone cannot cause.
 *
 * <p>The marker is written after the flush, so it may lag but is never ahead, and needs no flush of its own. A torn
 * marker is treated as missing.
 *
 * <p>The event loop publishes positions, and the flush thread writes them at most once per second.
 */
public final class FlushMarker implements AutoCloseable {
    public static final String NAME = StoredFiles.FLUSH_MARKER_NAME;

    private static final long SPACING_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int CRC_OFFSET = Long.BYTES;
    private static final int LENGTH = CRC_OFFSET + Integer.BYTES;

    private final Path path;
    private final LongSupplier nanoTime;
    private final AtomicLong flushedBefore;

    // Guarded by this.
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(LENGTH).order(LITTLE_ENDIAN);
    private final CRC32C crc = new CRC32C();
    private final FileChannel channel;
    private long written;
    private long writtenNs;

    /**
     * Creates the file if it is missing, so that later writes need no new disk space.
     *
     * @param flushedBefore position before which everything is on disk; 0 for a new log
     * @throws StorageException if the file cannot be written
     */
    public FlushMarker(final Path directory, final long flushedBefore, final LongSupplier nanoTime) {
        path = directory.resolve(NAME);
        this.nanoTime = nanoTime;
        this.flushedBefore = new AtomicLong(flushedBefore);
        FileChannel opened = null;
        try {
            opened = FileChannel.open(path, CREATE, WRITE);
            channel = opened;
            write();
        } catch (final IOException e) {
            throw failed(path, "written", e);
        } catch (final StorageException e) {
            CloseHelper.quietClose(opened);
            throw e;
        }
    }

    /**
     * Reads a directory's marker.
     *
     * @return the marked position, or 0 if there is no marker
     * @throws StorageException if the file cannot be read
     */
    public static long read(final Path directory) {
        final Path path = directory.resolve(NAME);
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH).order(LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(path, READ)) {
            while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
                // A read may return fewer bytes than requested.
            }
        } catch (final NoSuchFileException e) {
            return 0;
        } catch (final IOException e) {
            throw failed(path, "read (if you remove it, startup relies on the log alone)", e);
        }
        return !bytes.hasRemaining() && bytes.getInt(CRC_OFFSET) == checksum(new CRC32C(), bytes)
                ? bytes.getLong(0)
                : 0;
    }

    /** Leaves the buffer cleared. */
    private static int checksum(final CRC32C crc, final ByteBuffer bytes) {
        crc.reset();
        crc.update(bytes.position(0).limit(CRC_OFFSET));
        bytes.clear();
        return (int) crc.getValue();
    }

    /** Records that everything before this position is on disk. Event-loop thread only. */
    void flushed(final long position) {
        flushedBefore.setRelease(position);
    }

    /** Nanoseconds until the next write is due, or {@link Long#MAX_VALUE} if the marker is up to date. */
    public synchronized long dueInNs() {
        return isWritten() ? Long.MAX_VALUE : Math.max(0, SPACING_NS - (nanoTime.getAsLong() - writtenNs));
    }

    private boolean isWritten() {
        return flushedBefore.get() == written;
    }

    /** Writes the latest position if a write is due. */
    public synchronized void writeIfDue() {
        if (dueInNs() == 0) {
            write();
        }
    }

    private void write() {
        written = flushedBefore.get();
        bytes.clear().putLong(0, written).putInt(CRC_OFFSET, checksum(crc, bytes));
        try {
            channel.write(bytes, 0);
        } catch (final IOException e) {
            throw failed(path, "written", e);
        }
        writtenNs = nanoTime.getAsLong();
    }

    private static StorageException failed(final Path path, final String what, final IOException e) {
        return new StorageException(path + ": cannot be " + what + ": " + IoErrors.of(e), e);
    }

    /** Writes the latest position if necessary, and closes the file. */
    @Override
    public synchronized void close() {
        try {
            if (!isWritten()) {
                write();
            }
        } finally {
            CloseHelper.quietClose(channel);
        }
    }
}
