package io.quorumlog.store;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces a small file durably. A crash leaves either the old content or the new. */
public final class AtomicFile {
    private AtomicFile() {}

    public static void write(final Path file, final String content) throws IOException {
        final Path unfinished = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(unfinished, content, CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
        Files.move(unfinished, file, ATOMIC_MOVE);
        FileForce.forceDirectory(file.toAbsolutePath().getParent());
    }
}
