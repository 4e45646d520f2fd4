package io.quorumlog.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The jobs that have ended, in a file from which an interrupted run continues. Each line is {@code passed} or
 * {@code failed}, the seconds, and the name. {@code .ci/run} records its own steps there too.
 */
final class Results {
    private final Path file;
    private final Map<String, Boolean> hasPassed = new LinkedHashMap<>();

    Results(final Path file) throws IOException {
        this.file = file;
        for (final String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            final String[] fields = line.split(" ", 3);
            if (fields.length == 3) {
                hasPassed.put(fields[2], fields[0].equals("passed"));
            }
        }
    }

    synchronized boolean has(final String name) {
        return hasPassed.containsKey(name);
    }

    synchronized void add(final String name, final boolean passed, final long seconds) throws IOException {
        hasPassed.put(name, passed);
        Files.writeString(
                file,
                (passed ? "passed " : "failed ") + seconds + " " + name + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    synchronized List<String> failures() {
        return hasPassed.keySet().stream()
                .filter(name -> Boolean.FALSE.equals(hasPassed.get(name)))
                .toList();
    }
}
