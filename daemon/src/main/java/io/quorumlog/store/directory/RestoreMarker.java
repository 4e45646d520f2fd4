package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The file that keeps an unfinished restore from being used. */
@NullMarked
public final class RestoreMarker {
    private static final String NAME = "RESTORING";
    private static final Set<String> HARMLESS = Set.of(NAME, StoreLayout.LOCK_NAME, FirstStart.NEW_NAME, "lost+found");

    private RestoreMarker() {}

    /** Marks a directory that is empty, or empties one that is marked. */
    public static void begin(final Path directory) throws IOException {
        try (LogDirectory locked = LogDirectory.lock(directory);
                Stream<Path> paths = Files.list(locked.path())) {
            final boolean isMarked = Files.exists(directory.resolve(NAME));
            for (final Path path : paths.toList()) {
                final String name = path.getFileName().toString();
                if (isMarked && name.matches(".*\\.cq4.*|BIRTH|" + FlushMarker.NAME)) {
                    Files.delete(path);
                } else if (!isMarked && !HARMLESS.contains(name)) {
                    throw new StorageException("contains " + name + ", but a restore needs an empty directory");
                }
            }
            Files.write(directory.resolve(NAME), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            FileForce.forceDirectory(directory);
        }
    }

    public static void end(final Path directory) throws IOException {
        Files.delete(directory.resolve(NAME));
        FileForce.forceDirectory(directory);
    }

    public static void check(final Path directory) {
        if (Files.exists(directory.resolve(NAME))) {
            throw new StorageException(
                    "data directory " + directory + ": its restore did not finish; run --restore again");
        }
    }
}
