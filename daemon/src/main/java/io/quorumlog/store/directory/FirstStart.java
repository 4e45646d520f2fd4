package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a member whose disk is not mounted from beginning a new log in the empty directory below. The operator says on
 * the disk itself, by a file {@link #NEW_NAME}, that it is the right one and empty; so nothing has to be taken back in
 * the settings after a first start.
 */
public final class FirstStart {
    /** The file that allows a new log. It is gone once there is one. */
    static final String NEW_NAME = "NEW";

    private FirstStart() {}

    /**
     * Touches nothing.
     *
     * @throws StorageException if the directory holds no log, and may not begin one
     */
    public static void check(final Path directory) {
        if (!Files.exists(directory.resolve(NEW_NAME))
                && (!Files.isDirectory(directory) || new ChronicleFiles(directory).numbers().length == 0)) {
            throw new StorageException("data directory " + directory
                    + ": holds no data; mount its disk, or, if this member is new or has lost its disk, make an empty file "
                    + directory.resolve(NEW_NAME));
        }
    }

    /** Notes that a directory has its log: from now on it must be there. */
    public static void done(final Path directory) {
        final Path file = directory.resolve(NEW_NAME);
        try {
            if (Files.exists(file)) {
                FileForce.forceDirectory(directory); // first the log, then this
                Files.delete(file);
            }
        } catch (final IOException e) {
            throw new StorageException(file + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }
}
