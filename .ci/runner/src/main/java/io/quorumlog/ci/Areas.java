package io.quorumlog.ci;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The table in {@code .ci/areas}, which names the jobs that test each part of the source tree. */
final class Areas {
    private record Row(List<String> paths, List<String> jobs) {}

    private final List<Row> rows;

    Areas(final List<String> lines) {
        rows = lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Areas::parse)
                .toList();
    }

    private static Row parse(final String line) {
        final String[] sides = line.split("->", -1);
        if (sides.length != 2 || sides[0].isBlank() || sides[1].isBlank()) {
            throw new IllegalArgumentException("a line of .ci/areas must have the form PATHS -> JOBS: " + line);
        }
        return new Row(
                List.of(sides[0].trim().split("\\s+")), List.of(sides[1].trim().split("\\s+")));
    }

    /** Whether the job tests one of these files. */
    boolean covers(final Job job, final Collection<String> files) {
        return rows.stream().anyMatch(row -> anyMatch(row.jobs(), List.of(job.name())) && anyMatch(row.paths(), files));
    }

    /** The patterns that match nothing. After a rename, they would silently stop selecting tests. */
    List<String> stalePatterns(final Collection<String> files, final Collection<String> jobNames) {
        return rows.stream()
                .flatMap(row -> Stream.concat(unmatched(row.paths(), files), unmatched(row.jobs(), jobNames)))
                .toList();
    }

    private static Stream<String> unmatched(final List<String> patterns, final Collection<String> names) {
        return patterns.stream().filter(pattern -> !anyMatch(List.of(pattern), names));
    }

    private static boolean anyMatch(final List<String> patterns, final Collection<String> names) {
        final Predicate<String> matches =
                Pattern.compile(String.join("|", patterns)).asPredicate();
        return names.stream().anyMatch(matches);
    }
}
