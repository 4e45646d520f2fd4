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

    /** Selects the jobs that the table names for these files, and the unit tests of their packages. */
    Predicate<Job> testsOf(final Collection<String> files) {
        final List<String> patterns = rows.stream()
                .filter(row -> anyMatch(row.paths(), files))
                .flatMap(row -> row.jobs().stream())
                .toList();
        final Predicate<String> isNamed = anyOf(patterns);
        return job ->
                isNamed.test(job.name()) || (job.isUnitTest() && files.stream().anyMatch(job::sharesPackageWith));
    }

    /** Fails if a pattern matches nothing, or a job has no area. Either would silently keep tests from running. */
    void check(final Collection<String> files, final List<Job> jobs) {
        final List<String> names = jobs.stream().map(Job::name).toList();
        final List<String> stale = rows.stream()
                .flatMap(row -> Stream.concat(unmatched(row.paths(), files), unmatched(row.jobs(), names)))
                .toList();
        if (!stale.isEmpty()) {
            throw new IllegalStateException("these patterns of .ci/areas match no file or job: " + stale);
        }
        final List<String> unnamed =
                jobs.stream().filter(testsOf(files).negate()).map(Job::name).toList();
        if (!unnamed.isEmpty()) {
            throw new IllegalStateException("no change selects these jobs, so add them to .ci/areas: " + unnamed);
        }
    }

    private static Stream<String> unmatched(final List<String> patterns, final Collection<String> names) {
        return patterns.stream().filter(pattern -> !anyMatch(List.of(pattern), names));
    }

    private static boolean anyMatch(final List<String> patterns, final Collection<String> names) {
        return names.stream().anyMatch(anyOf(patterns));
    }

    private static Predicate<String> anyOf(final List<String> patterns) {
        return patterns.isEmpty()
                ? name -> false
                : Pattern.compile(String.join("|", patterns)).asPredicate();
    }
}
