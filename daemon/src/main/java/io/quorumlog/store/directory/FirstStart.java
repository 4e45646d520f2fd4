package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Prevents a member whose disk is not mounted from creating a new log in the empty mount point. The operator confirms
 * that a disk is the right one, and empty, by creating the file {@link #NEW_NAME} on it. No setting has to be reverted
 * after the first start.
 */
public final class FirstStart {
    /** The file that allows a new log to be created. It is deleted once the log exists. */
    static final String NEW_NAME = "NEW";

    private FirstStart() {}

    /**
     * Checks the directory without modifying it.
     *
     * @throws StorageException if the directory holds no log and a new log is not allowed
     */
    public static void check(final Path directory) {
        if (!Files.exists(directory.resolve(NEW_NAME))
                && (!Files.isDirectory(directory) || new ChronicleFiles(directory).numbers().length == 0)) {
            throw new StorageException("data directory " + directory
                    + ": holds no data; mount its disk, or, if this member is new or has lost its disk, create an empty file "
                    + directory.resolve(NEW_NAME));
        }
    }

    /** Records that the directory has a log, which later startups then require. */
    public static void done(final Path directory) {
        final Path file = directory.resolve(NEW_NAME);
        try {
            if (Files.exists(file)) {
                FileForce.forceDirectory(directory); // the log must be durable before the marker is deleted
                Files.delete(file);
            }
        } catch (final IOException e) {
            throw new StorageException(file + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }
}
