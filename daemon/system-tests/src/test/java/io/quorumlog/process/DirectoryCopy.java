package io.quorumlog.process;

import io.quorumlog.processes.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A copy of a member's data directory, as a backup would make it, to be put back later. The member may run meanwhile:
 * then each file is copied at another time.
 */
public final class DirectoryCopy {
    private final Path directory;
    private final Path copy;

    private DirectoryCopy(final Path directory, final Path copy) {
        this.directory = directory;
        this.copy = copy;
    }

    /** Copies a directory to a path beside it. */
    public static DirectoryCopy of(final Path directory) {
        final Path copy = directory.resolveSibling(directory.getFileName() + ".copy");
        // Its status says nothing: a running node deletes files that were found a moment before.
        Commands.run("cp", "-r", directory.toString(), copy.toString());
        if (!Files.isDirectory(copy)) {
            throw new AssertionError(directory + " could not be copied");
        }
        return new DirectoryCopy(directory, copy);
    }

    /** Puts the copy in the place of the directory, which nobody uses. */
    public void replace() {
        FileTree.delete(directory);
        try {
            Files.move(copy, directory);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the copy over the directory, which nobody uses, and leaves there what the copy has not. */
    public void layOver() {
        Commands.check("cp", "-a", copy + "/.", directory.toString());
        FileTree.delete(copy);
    }
}
