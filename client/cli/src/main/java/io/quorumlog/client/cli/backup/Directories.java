package io.quorumlog.client.cli.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** Makes the names of files durable. */
public final class Directories {
    private Directories() {}

    public static void force(@Nullable Path directory) throws IOException {
        if (directory != null) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    /** Only its owner may read a new one. */
    static void create(@Nullable Path directory) throws IOException {
        if (directory != null && !Files.isDirectory(directory)) {
            create(directory.toAbsolutePath().getParent());
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            force(directory.toAbsolutePath().getParent());
        }
    }
}
