package io.quorumlog.ci;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * {@code .ci/run} starts this in the root of the checkout, with its state directory and one selection: {@code all},
 * {@code seconds N}, or {@code stop-before JOB,JOB}.
 */
final class Main {
    private static final int RECENT_COMMITS = 30;

    private Main() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        final long began = System.nanoTime();
        final Path root = Path.of("").toAbsolutePath();
        final Path state = Path.of(arguments[0]);
        final String commit = git(root, "rev-parse", "HEAD").get(0);
        final List<Job> jobs = plan(root, commit);
        final Predicate<Job> isTooLate = switch (arguments[1]) {
            case "all" -> job -> false;
            case "seconds" -> {
                final long budget = TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[2]));
                yield job -> System.nanoTime() - began > budget;
            }
            case "stop-before" -> stopBefore(List.of(arguments[2].split(",")), jobs);
            default -> throw new IllegalArgumentException("unknown selection " + arguments[1]);
        };

        final Results results = new Results(state.resolve("results"));
        final JobRunner runner = new JobRunner(Files.createDirectories(state.resolve("logs")), results, System.out);
        Runtime.getRuntime().addShutdownHook(new Thread(runner::interrupt));
        final List<Job> remaining =
                jobs.stream().filter(job -> !results.has(job.name())).toList();
        System.out.println(remaining.size() + " of " + jobs.size() + " jobs are left to run.");
        final List<Job> leftOut = new Dispatcher(runner::run, isTooLate).run(remaining);
        report(leftOut, results.failures(), commit, System.out);
        System.exit(results.failures().isEmpty() ? 0 : 1);
    }

    private static List<Job> plan(final Path root, final String commit) throws IOException, InterruptedException {
        final List<String> files = git(root, "ls-files", "--cached", "--others", "--exclude-standard");
        final List<Job> jobs = Catalog.find(root, files);
        final List<String> names = jobs.stream().map(Job::name).toList();
        if (Set.copyOf(names).size() < names.size()) {
            throw new IllegalStateException("two modules have a slow test class of the same name: " + names);
        }
        final Areas areas = new Areas(Files.readAllLines(root.resolve(".ci/areas")));
        final List<String> stale = areas.stalePatterns(files, names);
        if (!stale.isEmpty()) {
            throw new IllegalStateException("these patterns of .ci/areas match no file or job: " + stale);
        }
        final Set<String> changed = new HashSet<>(git(root, "log", "-" + RECENT_COMMITS, "--name-only", "--format="));
        changed.addAll(git(root, "diff", "--name-only", "HEAD"));
        changed.addAll(git(root, "ls-files", "--others", "--exclude-standard"));
        return Plan.order(jobs, areas, changed, commit);
    }

    static Predicate<Job> stopBefore(final List<String> names, final List<Job> jobs) {
        for (final String name : names) {
            if (jobs.stream().noneMatch(job -> !job.isRequired() && job.name().equals(name))) {
                throw new IllegalArgumentException("--stop-before names no optional job of this commit: " + name);
            }
        }
        return job -> names.contains(job.name());
    }

    static void report(
            final List<Job> leftOut, final List<String> failures, final String commit, final PrintStream out) {
        out.println("Left out (" + leftOut.size() + "): "
                + leftOut.stream().map(Job::name).sorted().collect(joining(" ")));
        final String firstOfEachQueue = Stream.of(false, true)
                .flatMap(isBackground -> leftOut.stream()
                        .filter(job -> job.isBackground() == isBackground)
                        .limit(1))
                .map(Job::name)
                .collect(joining(","));
        out.println("To repeat this selection at commit " + commit + ": .ci/run "
                + (leftOut.isEmpty() ? "--all" : "--stop-before " + firstOfEachQueue));
        if (!leftOut.isEmpty()) {
            out.println("To run what was left out: .ci/run --all --continue");
        }
        if (!failures.isEmpty()) {
            out.println("Failed (" + failures.size() + "): " + String.join(" ", failures));
        }
    }

    private static List<String> git(final Path root, final String... arguments)
            throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        return Programs.lines(root, command);
    }
}
