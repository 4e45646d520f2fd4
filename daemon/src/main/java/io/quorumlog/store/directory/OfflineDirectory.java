package io.quorumlog.store.directory;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.StoreLayout;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;

/**
 * A data directory opened for reading while no node is using it. Nothing is created, written or deleted, so the
 * directory may be on a read-only medium. The lock is shared with other readers and excludes nodes. A directory without
 * a lock file is a copy on which no node has run.
 */
public final class OfflineDirectory implements AutoCloseable {
    private final Path directory;
    private final FileChannel lockChannel; // null without a lock file
    private final Origin origin;
    private final ChronicleFiles files;

    private OfflineDirectory(final Path directory, final FileChannel lockChannel) {
        this.directory = directory;
        this.lockChannel = lockChannel;
        origin = new CopyDetector(directory, System::nanoTime).origin();
        files = new ChronicleFiles(directory, origin);
    }

    /** @throws StorageException with a one-line message, if the directory is missing, unreadable or in use by a node */
    public static OfflineDirectory open(final Path directory) {
        RestoreMarker.check(directory);
        if (!Files.isDirectory(directory)) {
            throw new StorageException("data directory " + directory
                    + (Files.exists(directory) ? ": is a file, not a directory" : ": does not exist"));
        }
        final FileChannel lockChannel = lock(directory);
        final OfflineDirectory locked;
        try {
            locked = new OfflineDirectory(directory, lockChannel);
        } catch (final StorageException e) {
            CloseHelper.quietClose(lockChannel);
            throw e;
        }
        try {
            if (locked.files.numbers().length == 0) {
                throw new StorageException(
                        "data directory " + directory + ": holds no log; a node started on it would be a blank member");
            }
        } catch (final StorageException e) {
            locked.close();
            throw e;
        }
        return locked;
    }

    private static FileChannel lock(final Path directory) {
        FileChannel channel = null;
        try {
            channel = FileChannel.open(directory.resolve(StoreLayout.LOCK_NAME), StandardOpenOption.READ);
            if (channel.tryLock(0, Long.MAX_VALUE, true) != null) {
                return channel;
            }
        } catch (final NoSuchFileException e) {
            return null;
        } catch (final OverlappingFileLockException e) {
            // Held in this process: refused below.
        } catch (final IOException e) {
            if (channel != null) {
                CloseHelper.quietClose(channel);
                throw LogDirectory.withoutLocks(directory, e);
            }
            throw LogDirectory.failed(directory, "cannot be used", e);
        }
        CloseHelper.quietClose(channel);
        throw LogDirectory.isInUse(directory);
    }

    /** Whether a path is a directory with log files. */
    public static boolean hasLog(final Path directory) {
        return Files.isDirectory(directory) && new ChronicleFiles(directory).numbers().length > 0;
    }

    /** The log's files. */
    public StoredFiles files() {
        return files;
    }

    /**
     * Reads the whole log, as the next start would.
     *
     * @param acceptsLoss whether to read it as {@link LogDirectory#openCuttingDamage} would
     */
    public LogSurvey survey(final boolean acceptsLoss) {
        final LogSurvey whole = LogSurvey.of(files);
        if (whole.damage() instanceof DamagedLogException damage
                && origin == Origin.COPY
                && pendingRepair() == null
                && (acceptsLoss || new CopyDetector(directory, System::nanoTime).isOfRunningNode())) {
            final int start = AssumedStart.find(directory, damage, acceptsLoss);
            return start == StoredFiles.NO_FILE ? whole : LogSurvey.of(new ChronicleFiles(directory, origin, start));
        }
        return whole;
    }

    /** Whether this is a copy on which no node has run yet. Damage explains a missing end, so it takes precedence. */
    public boolean isCopy(final LogSurvey survey) {
        return origin == Origin.COPY
                || survey.damage() == null
                        && pendingRepair() == null
                        && origin.forLevel(survey.level()).isRestored();
    }

    /**
     * Returns the directory of an interrupted repair, or null. A startup has moved damaged files there, and the log
     * does not record that yet. The log may look intact because it was already truncated, but the next startup resumes
     * the repair.
     */
    public Path pendingRepair() {
        return DamageRepair.findPending(directory);
    }

    /** Length of a file, including zeros that are only reserved. */
    public long bytes(final int file) {
        try {
            return Files.size(directory.resolve(files.name(file)));
        } catch (final IOException e) {
            throw LogDirectory.failed(directory, "cannot be read", e);
        }
    }

    /** Releases the lock. */
    @Override
    public void close() {
        CloseHelper.quietClose(lockChannel);
    }
}
