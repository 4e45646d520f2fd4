package io.quorumlog.ci;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files and the history of a checkout. */
record Git(Path root) {
    /** No path in a repository starts with a slash. */
    private static final String NEXT_COMMIT = "/";

    String head() throws IOException, InterruptedException {
        return run("rev-parse", "HEAD").get(0);
    }

    List<String> files() throws IOException, InterruptedException {
        return run("ls-files", "--cached", "--others", "--exclude-standard");
    }

    /**
     * Returns the changed files of the working tree, and then those of each commit after {@code base}, newest first. A
     * moved file counts under both paths. In a shallow clone that lacks {@code base}, every commit counts.
     */
    List<List<String>> changesSince(final String base) throws IOException, InterruptedException {
        List<String> files = new ArrayList<>(run("diff", "--name-only", "--no-renames", "HEAD"));
        files.addAll(run("ls-files", "--others", "--exclude-standard"));
        final List<List<String>> changes = new ArrayList<>(List.of(files));
        final String format = "--format=tformat:" + NEXT_COMMIT;
        for (final String line :
                run("log", "--cc", "--name-only", "--no-renames", format, "--ignore-missing", "HEAD", "^" + base)) {
            if (line.equals(NEXT_COMMIT)) {
                files = new ArrayList<>();
                changes.add(files);
            } else if (!line.isEmpty()) {
                files.add(line);
            }
        }
        return changes;
    }

    List<String> run(final String... arguments) throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        return Programs.lines(root, command);
    }
}
