package io.quorumlog.ci;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a job's process with its output in a log file, and records and prints the result. */
final class JobRunner {
    /** The exit statuses after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> SIGNALED = Set.of(129, 130, 143);

    private static final long SIGNAL_DELAY_MS = 1_000;
    private static final Pattern FAILURE = Pattern.compile("^FAILED: .*(\n.*){0,30}", Pattern.MULTILINE);
    private static final int EXCERPT_CHARS = 12_000;

    private final Path logs;
    private final Results results;
    private final PrintStream out;
    private final Set<Process> running = new HashSet<>();
    private boolean isInterrupted;

    JobRunner(final Path logs, final Results results, final PrintStream out) {
        this.logs = logs;
        this.results = results;
        this.out = out;
    }

    void run(final Job job) {
        final Path log = logs.resolve(job.name().replace(':', '-') + ".log");
        final long began = System.nanoTime();
        try {
            final Process process;
            synchronized (this) {
                if (isInterrupted) {
                    return;
                }
                process = start(job, log);
                running.add(process);
            }
            final int status = process.waitFor();
            final long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
            if (SIGNALED.contains(status)) {
                // Ctrl-C can end a job a moment before it reaches this process, and that is no failure of the job.
                Thread.sleep(SIGNAL_DELAY_MS);
            }
            synchronized (this) {
                running.remove(process);
                if (!isInterrupted) {
                    results.add(job.name(), status == 0, seconds);
                    out.println((status == 0 ? "passed " : "FAILED ") + job.name() + " in " + seconds + " s");
                    if (status != 0) {
                        out.println(excerpt(log) + "\nIt exited with " + status + ". Its output is in " + log + ".");
                    }
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends the running jobs without a result, so that a continued run starts them again. */
    synchronized void interrupt() {
        isInterrupted = true;
        for (final Process process : running) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }
    }

    private static Process start(final Job job, final Path log) throws IOException {
        final List<String> command = new ArrayList<>(job.isBackground() ? List.of("nice", "-n", "19") : List.of());
        command.addAll(job.command());
        final ProcessBuilder builder = new ProcessBuilder(command)
                .directory(job.directory().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(job.environment());
        return builder.start();
    }

    /** The failed tests with their stack traces, or else the end of the output. */
    private static String excerpt(final Path log) throws IOException {
        final String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        final StringBuilder failures = new StringBuilder();
        final Matcher failure = FAILURE.matcher(output);
        while (failures.length() < EXCERPT_CHARS && failure.find()) {
            failures.append(failure.group()).append('\n');
        }
        return failures.isEmpty()
                ? output.substring(Math.max(0, output.length() - EXCERPT_CHARS))
                : failures.substring(0, Math.min(failures.length(), EXCERPT_CHARS));
    }
}
