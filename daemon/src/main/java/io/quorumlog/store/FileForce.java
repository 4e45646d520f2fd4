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
 * Forces files with fdatasync, which covers the dirty pages of every mapping of a file. The current file stays open, so
 * that an error that the kernel has for it is reported here, and not to somebody else. One thread: the flush thread, or
 * at a start the one that opens the log.
 */
public final class FileForce implements Force, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileForce.class);
    private static final AtomicBoolean IS_SAID = new AtomicBoolean();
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
     * Forces the names in a directory to the disk. A folder that another machine shares may not be able to. It is used
     * all the same, with a warning, as other databases do.
     */
    public static void forceDirectory(final Path directory) {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (final IOException e) {
            if (!IoErrors.isNotOffered(e)) {
                throw new StorageException(directory + ": flush failed: " + IoErrors.of(e), e);
            }
            if (IS_SAID.compareAndSet(false, true)) {
                LOG.warn(
                        "{}: its file system ({}) can't flush a directory: a power failure may take whole files of the log",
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
