package io.quorumlog.store;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.LibC;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import net.openhft.chronicle.core.OS;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes files with fdatasync, which covers the dirty pages of every mapping of a file. New records in a file that was
 * flushed before are flushed with msync, which Linux implements as fdatasync of a range. That leaves out the prepared
 * pages, and Chronicle's store header, which changes with every record and which startup rewrites anyway.
 *
 * <p>The current file stays open so that the kernel reports its write errors here and not to another caller. Used by
 * one thread: the flush thread or, during startup, the thread that opens the log.
 */
public final class FileForce implements Force, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileForce.class);
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();
    private static final int NO_FILE = -1;

    private final Path directory;
    private FileChannel channel;
    private Path path;
    private int openFile = NO_FILE;
    private long forcedEnd;

    /** A mapping that is never accessed, or 0. The appender's mapping won't do: a roll may unmap it during a flush. */
    private long address;

    public FileForce(final Path directory) {
        this.directory = directory;
    }

    @Override
    public void forceFile(final int file) {
        try {
            if (file != openFile) {
                close();
                path = directory.resolve(FileCycle.fileName(file));
                channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                openFile = file;
            }
            channel.force(false);
        } catch (final IOException e) {
            throw new StorageException(path + ": flush failed: " + IoErrors.of(e), e);
        }
    }

    @Override
    public void forceRecords(final int file, final long end) {
        if (file != openFile || !LibC.IS_LINUX || end <= forcedEnd) {
            forceFile(file);
        } else {
            try {
                if (address == 0) {
                    address = OS.map(channel, FileChannel.MapMode.READ_WRITE, 0, StoreLayout.BLOCK_BYTES);
                }
                LibC.msync(address + forcedEnd, end - forcedEnd);
            } catch (final IOException e) {
                throw new StorageException(path + ": flush failed: " + IoErrors.of(e), e);
            }
        }
        forcedEnd = end;
    }

    /** Flushes a file without keeping it open. The file may be read-only, as restored files sometimes are. */
    public static void forceOnce(final Path file) {
        try (FileChannel opened = FileChannel.open(file, StandardOpenOption.READ)) {
            opened.force(false);
        } catch (final IOException e) {
            throw new StorageException(file + ": flush failed: " + IoErrors.of(e), e);
        }
    }

    @Override
    public void forceDirectory() {
        forceDirectory(directory);
    }

    /**
     * Flushes a directory's entries to disk. A folder shared by another machine may not support this. Like other
     * databases, the node logs a warning and uses the folder anyway.
     */
    public static void forceDirectory(final Path directory) {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (final IOException e) {
            if (!IoErrors.isUnsupported(e)) {
                throw new StorageException(directory + ": flush failed: " + IoErrors.of(e), e);
            }
            if (HAS_WARNED.compareAndSet(false, true)) {
                LOG.warn(
                        "{}: its file system ({}) can't flush a directory: a power failure may lose entire log files",
                        directory,
                        IoErrors.fileSystem(directory));
            }
        }
    }

    @Override
    public void close() {
        if (address != 0) {
            CloseHelper.quietClose(() -> OS.unmap(address, StoreLayout.BLOCK_BYTES));
        }
        CloseHelper.quietClose(channel);
        address = 0;
        forcedEnd = 0;
        openFile = NO_FILE;
    }
}
