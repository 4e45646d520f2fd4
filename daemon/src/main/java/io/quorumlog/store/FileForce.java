package io.quorumlog.store;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes files with fdatasync, which covers the dirty pages of every mapping of a file. The current file stays open so
 * that the kernel reports its write errors here and not to another caller. Used by one thread: the flush thread or,
 * during startup, the thread that opens the log.
 */
public final class FileForce implements Force, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileForce.class);
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();
    private static final int NO_FILE = -1;

    private final Path directory;
    private FileChannel channel;
    private Path path;
    private int openFile = NO_FILE;

    public FileForce(final Path directory) {
        this.directory = directory;
    }

    @Override
    public void forceFile(final int file) {
        try {
            if (file != openFile) {
                close();
                path = directory.resolve(FileCycle.fileName(file));
                channel = FileChannel.open(path, StandardOpenOption.WRITE);
                openFile = file;
            }
            channel.force(false);
        } catch (final IOException e) {
            throw new StorageException(path + ": flush failed: " + IoErrors.of(e), e);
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
        CloseHelper.quietClose(channel);
        openFile = NO_FILE;
    }
}
