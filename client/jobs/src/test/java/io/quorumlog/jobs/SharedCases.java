package io.quorumlog.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Reads the test cases that the libraries of all languages run. */
final class SharedCases {
    private SharedCases() {}

    static List<String> lines(final String file) throws IOException {
        return Files.readAllLines(Path.of("../test-cases", file)).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    static String word(final Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
