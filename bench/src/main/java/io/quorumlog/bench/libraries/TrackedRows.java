package io.quorumlog.bench.libraries;

import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Statistics;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rows with tracked jobs, in which all three libraries and BullMQ take turns. A handler derives its job's key from the payload, and
 * stores that as the result, which each {@link LoadProgram} checks.
 */
final class TrackedRows {
    static final String THROUGHPUT = "tracked-16";
    static final String LATENCY = "tracked-wait";

    private static final String OUTCOMES = ":outcomes";
    private static final List<Row> ROWS = List.of(
            new Row(THROUGHPUT, 5000, "jobs per second", "%,.0f"),
            new Row(LATENCY, 51, "median milliseconds from submission to result", "%.1f"));

    /** A turn has {@code jobsPerSecond} jobs for each of its seconds, however long they take. */
    private record Row(String name, int jobsPerSecond, String unit, String format) {
        void run(final LoadProgram program, final long turnNs, final boolean isCounted) throws IOException {
            program.send(name + " " + (int) Math.ceil(jobsPerSecond * (turnNs / 1e9)));
            program.receive(isCounted);
        }
    }

    private record Library(String language, LoadProgram program, String servers) {}

    private final List<Library> libraries = new ArrayList<>();
    private Optional<LoadProgram> bullMq = Optional.empty();

    void addBuild(
            final String servers, final LoadProgram java, final LoadProgram python, final LoadProgram javaScript) {
        libraries.add(new Library("Java", java, servers));
        libraries.add(new Library("Python", python, servers));
        libraries.add(new Library("JavaScript", javaScript, servers));
    }

    void addBullMq(final LoadProgram program) {
        bullMq = Optional.of(program);
    }

    void measure(final ExperimentOptions options) throws IOException, InterruptedException {
        for (final Row row : ROWS) {
            if (options.hasRow(row.name())) {
                options.run(turns(row));
                print(row);
                libraries.forEach(library -> library.program().reset());
                bullMq.ifPresent(LoadProgram::reset);
            }
        }
    }

    private List<Experiment.Turn> turns(final Row row) {
        final List<Experiment.Turn> turns = new ArrayList<>();
        for (final Library library : libraries) {
            turns.add((turnNs, isCounted) -> {
                row.run(library.program(), turnNs, isCounted);
                forgetJobs(library.servers());
            });
        }
        bullMq.ifPresent(program -> turns.add((turnNs, isCounted) -> row.run(program, turnNs, isCounted)));
        return turns;
    }

    /** Otherwise a long run would fill the table, and the leader could trim results before they are checked. */
    private static void forgetJobs(final String servers) throws IOException {
        try (QuorumLogClient client = QuorumLogClient.builder().servers(servers).build()) {
            for (final Reply name : ((Reply.Array) client.command("KEYS", "*" + OUTCOMES)).values()) {
                final String queue = ((Reply.Bulk) name).text().replace(OUTCOMES, "");
                if (client.command("XCFGSET", queue, "JOBS", "OFF") instanceof Reply.Failure failure) {
                    throw new IOException("could not forget the jobs of " + queue + ": " + failure);
                }
                client.command("DEL", queue + OUTCOMES);
            }
        }
    }

    private void print(final Row row) {
        System.out.println(row.name() + ", " + row.unit());
        for (final Library library : libraries) {
            final List<Double> figures = library.program().figures(0);
            System.out.print(line(row, library.program().name + ", " + library.language(), figures));
            bullMq.ifPresent(
                    other -> System.out.print("; divided by BullMQ: " + Statistics.ratio(figures, other.figures(0))));
            System.out.println();
        }
        bullMq.ifPresent(program -> System.out.println(line(row, program.name, program.figures(0))));
    }

    private static String line(final Row row, final String name, final List<Double> figures) {
        return String.format("  %-22s %s", name, LibrariesMain.summary(row.format(), figures));
    }
}
