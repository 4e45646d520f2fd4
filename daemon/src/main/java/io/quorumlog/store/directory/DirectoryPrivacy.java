package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.Remnants;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Closes a data directory to other users, who may have access after a {@code mkdir}, a copy, or an earlier release. The files are
 * closed too, because the directory may belong to another user, as a mounted volume does, or be shared with other programs.
 */
@NullMarked
final class DirectoryPrivacy {
    private static final String LOG_FILES = "*.cq4";

    private DirectoryPrivacy() {}

    /** @throws StorageException if other users keep their access to a file with data */
    static void enforce(final Path directory) {
        try {
            final boolean isClosed =
                    PrivateFiles.isPrivate(directory) || (!isShared(directory) && tryToClose(directory));
            closeAll(directory, LOG_FILES, isClosed);
            closeAll(directory, Remnants.GLOB, isClosed);
        } catch (final IOException e) {
            throw LogDirectory.failed(directory, "cannot be listed", e);
        }
    }

    /** Closing such a directory would lock other programs out of their own files. */
    private static boolean isShared(final Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return PrivateFiles.isSticky(directory) || paths.anyMatch(DirectoryPrivacy::isForeignDirectory);
        }
    }

    private static boolean isForeignDirectory(final Path path) {
        final String name = String.valueOf(path.getFileName());
        return !name.startsWith(DamageRepair.PREFIX) && !name.equals("lost+found") && Files.isDirectory(path);
    }

    private static boolean tryToClose(final Path directory) {
        try {
            PrivateFiles.makePrivate(directory);
            return true;
        } catch (final IOException notTheOwner) {
            return false;
        }
    }

    private static void closeAll(final Path directory, final String glob, final boolean isDirectoryClosed)
            throws IOException {
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory, glob)) {
            for (final Path path : paths) {
                try {
                    PrivateFiles.makePrivate(path);
                } catch (final IOException e) {
                    if (!isDirectoryClosed) {
                        throw new StorageException(
                                path + ": is open to other users, and this user can't change that (" + IoErrors.of(e)
                                        + "); run chmod o= " + directory + " as its owner, or choose another data-dir",
                                e);
                    }
                }
            }
        }
    }
}
