package io.quorumlog.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Named;

/** Reads the test cases that the libraries of all languages run. */
public final class SharedCases {
    private SharedCases() {}

    public static List<String> lines(final String file) throws IOException {
        return Files.readAllLines(Path.of("../testing/cases", file)).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /** Returns the steps of each case, under its heading. */
    public static List<Named<List<String>>> cases(final String file) throws IOException {
        final List<Named<List<String>>> cases = new ArrayList<>();
        for (final String line : lines(file)) {
            if (line.startsWith("case ")) {
                cases.add(Named.of(line, new ArrayList<>()));
            } else {
                cases.get(cases.size() - 1).getPayload().add(line);
            }
        }
        return cases;
    }

    public static String word(final Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
