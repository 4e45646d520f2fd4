package io.quorumlog.ci;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * {@code .ci/run} starts this in the root of the checkout, with its state directory, the commit after which changes
 * count, and one selection: {@code all}, {@code changed}, {@code elapsed SECONDS}, or {@code stop-before JOB,JOB}.
 */
final class Main {
    private Main() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        final long began = System.nanoTime();
        final Git git = new Git(Path.of("").toAbsolutePath());
        final Path state = Path.of(arguments[0]);
        final String base = arguments[1];
        final String selection = arguments[2];
        final String commit = git.head();
        final Plan plan = plan(git, base, commit);
        final boolean isOnlyChanged = selection.equals("changed");
        final List<Job> jobs = isOnlyChanged ? plan.changedJobs() : plan.jobs();
        final Predicate<Job> isTooLate = switch (selection) {
            case "all", "changed" -> job -> false;
            case "elapsed" -> {
                final Duration earlierSteps = Duration.ofSeconds(Long.parseLong(arguments[3]));
                yield job -> plan.isTooLate(job, earlierSteps.plusNanos(System.nanoTime() - began));
            }
            case "stop-before" -> stopBefore(List.of(arguments[3].split(",")), jobs);
            default -> throw new IllegalArgumentException("unknown selection " + selection);
        };

        final Results results = new Results(state.resolve("results"));
        final JobRunner runner = new JobRunner(Files.createDirectories(state.resolve("logs")), results, System.out);
        Runtime.getRuntime().addShutdownHook(new Thread(runner::interrupt));
        final List<Job> remaining =
                jobs.stream().filter(job -> !results.has(job.name())).toList();
        System.out.println(remaining.size() + " of " + jobs.size() + " jobs are left to run.");
        final List<Job> leftOut = new Dispatcher(runner::run, isTooLate).run(remaining);
        if (!isOnlyChanged) {
            reportSelection(leftOut, commit, System.out);
            reportChanged(leftOut, plan, base, System.out);
        }
        final List<String> failures = results.failures();
        if (!failures.isEmpty()) {
            System.out.println("Failed (" + failures.size() + "): " + String.join(" ", failures));
        }
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    private static Plan plan(final Git git, final String base, final String commit)
            throws IOException, InterruptedException {
        final List<String> files = git.files();
        final List<Job> jobs = Catalog.find(git.root(), files);
        final List<String> names = jobs.stream().map(Job::name).toList();
        if (Set.copyOf(names).size() < names.size()) {
            throw new IllegalStateException("two modules have a slow test class of the same name: " + names);
        }
        final Areas areas = new Areas(Files.readAllLines(git.root().resolve(".ci/areas")));
        areas.check(files, jobs);
        return new Plan(jobs, areas, git.changesSince(base), commit);
    }

    static Predicate<Job> stopBefore(final List<String> names, final List<Job> jobs) {
        for (final String name : names) {
            if (jobs.stream().noneMatch(job -> !job.isRequired() && job.name().equals(name))) {
                throw new IllegalArgumentException("--stop-before names no optional job of this commit: " + name);
            }
        }
        return job -> names.contains(job.name());
    }

    static void reportSelection(final List<Job> leftOut, final String commit, final PrintStream out) {
        out.println("Left out " + countAndNames(leftOut));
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
    }

    static void reportChanged(final List<Job> leftOut, final Plan plan, final String base, final PrintStream out) {
        final List<Job> changed =
                plan.changedJobs().stream().filter(leftOut::contains).toList();
        out.println("Jobs of changed areas that were left out " + countAndNames(changed));
        if (!changed.isEmpty()) {
            out.println("To run only those: .ci/run --changed " + base + " --continue");
        }
    }

    private static String countAndNames(final List<Job> jobs) {
        return "(" + jobs.size() + "): " + jobs.stream().map(Job::name).sorted().collect(joining(" "));
    }
}
