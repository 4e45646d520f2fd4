package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.AtomicFile;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that marks the directory of a removed member. Its log may lack the entry that removed it, and the members
 * that could tell it again may all be gone by its next start.
 */
public final class RemovedMarker {
    static final String NAME = "REMOVED";

    private RemovedMarker() {}

    /** @throws StorageException if the file cannot be written */
    public static void write(final Path directory, final int nodeId, final int reporter) {
        final Path file = directory.resolve(NAME);
        try {
            AtomicFile.write(file, "member " + reporter + " reported that member " + nodeId + " was removed\n");
        } catch (final IOException e) {
            throw new StorageException(file + ": cannot be written: " + IoErrors.of(e), e);
        }
    }

    /** @throws StorageException if the file exists and cannot be deleted */
    public static void delete(final Path directory) {
        final Path file = directory.resolve(NAME);
        try {
            if (Files.deleteIfExists(file)) {
                FileForce.forceDirectory(directory);
            }
        } catch (final IOException e) {
            throw new StorageException(file + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }

    public static boolean exists(final Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    /** @throws StorageException if the directory belongs to a removed member */
    public static void check(final Path directory) {
        if (exists(directory)) {
            throw new StorageException("data directory " + directory + ": its member was removed from the cluster (see "
                    + directory.resolve(NAME) + "), and IDs are never reused; to use this machine again, start it"
                    + " with an empty data directory, a new node-id and join=true, and add it with ADD");
        }
    }
}
