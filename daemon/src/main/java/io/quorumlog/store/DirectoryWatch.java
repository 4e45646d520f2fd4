package io.quorumlog.store;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.FileIdentity;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Verifies that the next startup would find the files that this node has open: the lock file and the current log file.
 * If they are moved, deleted or replaced, the open files keep accepting entries that cannot be read after a restart.
 * The check therefore runs before every acknowledgement. Thread-safe.
 */
public final class DirectoryWatch implements AutoCloseable {
    private final Path directory;
    private FileIdentity lock;
    private FileIdentity logFile;

    /** @param lockKey the lock file's {@linkplain FileIdentity#keyOf key} when it was locked */
    public DirectoryWatch(final Path directory, final Object lockKey) {
        this.directory = directory;
        try {
            lock = new FileIdentity(directory.resolve(StoreLayout.LOCK_NAME), lockKey);
        } catch (final IOException e) {
            throw gone(StoreLayout.LOCK_NAME, e);
        }
    }

    /** Watches a newly opened log file instead of the previous one. */
    synchronized void watch(final int file) {
        final Path path = directory.resolve(FileCycle.fileName(file));
        CloseHelper.close(logFile);
        logFile = null;
        try {
            logFile = new FileIdentity(path, FileIdentity.keyOf(path));
        } catch (final IOException e) {
            throw gone(path.getFileName(), e);
        }
    }

    /** @throws StorageException if a path no longer leads to the open file */
    public synchronized void check() {
        if (lock == null) {
            throw lost("it is closed", null);
        }
        if (!isUnchanged(lock)) {
            throw lost("it was replaced by another directory while this node was running", null);
        }
        if (logFile != null && !isUnchanged(logFile)) {
            throw lost("its file " + logFile.fileName() + " was replaced while this node was running", null);
        }
    }

    private boolean isUnchanged(final FileIdentity file) {
        try {
            return file.isUnchanged();
        } catch (final IOException e) {
            throw gone(file.fileName(), e);
        }
    }

    private StorageException gone(final Object name, final IOException e) {
        return lost(
                "its file " + name + " is gone (" + IoErrors.of(e) + ") and may have been moved, deleted or unmounted",
                e);
    }

    private StorageException lost(final String how, final IOException cause) {
        return new StorageException(
                "data directory " + directory + ": " + how + "; this node has stopped acknowledging entries", cause);
    }

    @Override
    public synchronized void close() {
        CloseHelper.closeAll(lock, logFile);
        lock = null;
        logFile = null;
    }
}
