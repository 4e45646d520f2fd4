package io.quorumlog.store.os;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reserves disk space for individual files with fallocate, and releases it. Thread-safe; keeps no file open. */
public final class FileSpace {
    public static final int PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(65536).asReadOnlyBuffer();

    private final Path directory;

    public FileSpace(final Path directory) {
        this.directory = directory;
    }

    /** Rounds up to a multiple of the page size. */
    public static long roundUp(final long bytes) {
        return (bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    private long freeBytes() {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (final IOException e) {
            return 0;
        }
    }

    /**
     * Reserves the bytes from {@code from} to {@code to} of a file, creating the file if necessary.
     *
     * @throws NoSpaceException if the disk is full
     */
    public void allocate(final String name, final long from, final long to) {
        final Path path = directory.resolve(name);
        try (FileChannel channel = PrivateFiles.open(path, CREATE, READ, WRITE)) {
            boolean isReserved = false;
            try {
                isReserved = fallocate(path, 0, from, to) || fillIfThereIsRoom(channel, from, to);
            } finally {
                if (!isReserved) {
                    channel.truncate(from); // a part may have been reserved
                }
            }
            if (isReserved) {
                return;
            }
        } catch (final IOException e) {
            if (freeBytes() >= to - from) {
                if (IoErrors.isOutOfSpace(e)) {
                    throw new NoSpaceException(directory, IoErrors.of(e), e);
                }
                throw new StorageException(path + ": cannot reserve " + (to - from) + " bytes: " + IoErrors.of(e), e);
            }
        }
        throw new NoSpaceException(directory, to - from, freeBytes());
    }

    /**
     * Reserves the bytes from {@code from} to {@code to} beyond the end of a file, without changing its length.
     *
     * @return whether the file system reserved them
     */
    public boolean allocateBeyondEnd(final String name, final long from, final long to) {
        return fallocate(directory.resolve(name), LibC.FALLOC_FL_KEEP_SIZE, from, to);
    }

    private static boolean fallocate(final Path path, final int mode, final long from, final long to) {
        final int descriptor = LibC.open(path, LibC.O_RDWR);
        if (descriptor < 0) {
            return false;
        }
        final int result = LibC.fallocate(descriptor, mode, from, to - from);
        LibC.close(descriptor);
        return result == 0;
    }

    /**
     * Reserves space by writing zeros, if enough is free. This is the fallback for file systems without fallocate: a
     * range that has been written once can be overwritten.
     */
    private boolean fillIfThereIsRoom(final FileChannel channel, final long from, final long to) throws IOException {
        channel.truncate(from);
        if (freeBytes() < to - from) {
            return false;
        }
        writeZeros(channel, from, to);
        return true;
    }

    /**
     * Writes zeros to a range that will be written through a mapping. If the page were not in memory, kernel read-ahead
     * would fetch or clear many MiB before that write completes.
     */
    public void writeZeros(final String name, final long from, final long to) {
        final Path path = directory.resolve(name);
        try (FileChannel channel = FileChannel.open(path, WRITE)) {
            writeZeros(channel, from, to);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be written: " + IoErrors.of(e), e);
        }
    }

    private static void writeZeros(final FileChannel channel, final long from, final long to) throws IOException {
        final ByteBuffer zeros = ZEROS.duplicate();
        for (long position = from; position < to; ) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), to - position));
            position += channel.write(zeros, position);
        }
    }

    /** Truncates a file. No process may access a mapping beyond the new length. */
    public void trim(final String name, final long length) {
        final Path path = directory.resolve(name);
        try (FileChannel channel = FileChannel.open(path, READ, WRITE)) {
            if (channel.size() > length) {
                channel.truncate(length);
            }
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be truncated to " + length + " bytes: " + IoErrors.of(e), e);
        }
    }

    public long length(final String name) {
        final Path path = directory.resolve(name);
        try {
            return Files.size(path);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be read: " + IoErrors.of(e), e);
        }
    }

    /** Deletes a file if it exists. */
    public void delete(final String name) {
        final Path path = directory.resolve(name);
        try {
            Files.deleteIfExists(path);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }
}
