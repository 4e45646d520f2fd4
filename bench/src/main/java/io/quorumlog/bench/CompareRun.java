package io.quorumlog.bench;

import io.quorumlog.bench.CompareLoad.Figures;
import io.quorumlog.bench.ComparedCluster.Client;
import io.quorumlog.bench.ComparedCluster.Launcher;
import io.quorumlog.bench.ResultTable.Measure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The measurements of {@code scripts/bench compare} and {@code raft}. Progress goes to standard error. */
@NullMarked
final class CompareRun {
    static final int IN_FLIGHT = ClientLoad.PIPELINES.inFlight();

    static final Measure THROUGHPUT = Measure.rate("Appends per second");
    static final Measure P50 = Measure.cost("p50 with one in flight, ms", "%.2f");
    static final Measure P99 = Measure.cost("p99 with one in flight, ms", "%.2f");
    static final Measure MEMORY = Measure.cost("Memory per node, MiB", "%,.0f");
    static final Measure START = Measure.cost("Time to the first append, ms", "%,.0f");

    private static final int MAX_ATTEMPTS = 5;
    private static final double NS_PER_MS = 1e6;

    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    private final List<Launcher> systems;
    private final List<Measure> measures;
    private final ResultTable table;

    /** The first system is compared with the others. A leader fails only in the ways whose pause is among the measures. */
    CompareRun(final List<Launcher> systems, final List<Measure> measures) {
        this.systems = systems;
        this.measures = measures;
        table = new ResultTable(measures);
    }

    ResultTable table() {
        return table;
    }

    /** Measures throughput, latency and memory, on one cluster of each system. */
    void measureLoad(final Experiment experiment, final long warmUpNs) throws IOException, InterruptedException {
        final List<ComparedCluster> clusters = new ArrayList<>();
        final List<Experiment.Turn> turns = new ArrayList<>();
        try {
            System.err.println("starting the clusters");
            for (final Launcher system : systems) {
                final ComparedCluster cluster = system.launch(false);
                clusters.add(cluster);
                for (final String log : cluster.logs()) {
                    table.addSystem(log);
                    cluster.awaitLeader(log);
                    turns.add((turnNs, isCounted) ->
                            repeatOnFailure(log, () -> takeLoadTurn(cluster, log, turnNs, isCounted)));
                }
            }
            System.err.println("warming up, and then " + experiment.rounds() + " rounds");
            experiment.run(warmUpNs, turns);
        } finally {
            clusters.forEach(ComparedCluster::close);
        }
    }

    /** A client lives for only one turn, because one that polls would take CPU time from the other systems. */
    private void takeLoadTurn(
            final ComparedCluster cluster, final String log, final long turnNs, final boolean isCounted)
            throws IOException, InterruptedException {
        cluster.awaitLeader(log);
        final Figures single;
        final Figures pipelined;
        try (Client client = cluster.connect(log)) {
            new CompareLoad(client::append).awaitAppend();
            single = client.measure(1, turnNs);
            pipelined = client.measure(IN_FLIGHT, turnNs);
        }
        // Shows whether the warm-up was long enough.
        System.err.printf(
                Locale.ROOT, "  %s: %,.0f appends/s, p50 %.2f ms%n", log, pipelined.appendsPerSecond(), single.p50Ms());
        final double residentMib = meanResidentMib(cluster);
        cluster.freeMemory();
        flushDisks();
        if (isCounted) {
            table.add(log, THROUGHPUT, pipelined.appendsPerSecond());
            table.add(log, P50, single.p50Ms());
            table.add(log, P99, single.p99Ms());
            table.add(log, MEMORY, residentMib);
        }
    }

    private static double meanResidentMib(final ComparedCluster cluster) throws IOException {
        long residentKib = 0;
        for (int id = 1; id <= ComparedCluster.NODES; id++) {
            residentKib += RestingClients.residentKib(cluster.process(id));
        }
        return residentKib / 1024.0 / ComparedCluster.NODES;
    }

    /** Measures the start and the pauses. One cluster runs at a time, because short timeouts do not tolerate other load. */
    void measureFailures(final Experiment experiment) throws IOException, InterruptedException {
        final List<Experiment.Turn> turns = new ArrayList<>();
        for (final LeaderFailure failure : LeaderFailure.values()) {
            if (measures.contains(failure.pause())) {
                systems.forEach(system -> turns.add((turnNs, isCounted) -> takeFailureTurn(system, failure, turnNs)));
            }
        }
        System.err.println(experiment.rounds() + " rounds of failovers");
        experiment.run(0, turns);
    }

    /** Each failure gets a new cluster. A restarted node that is elected might first have to apply its whole log again. */
    private void takeFailureTurn(final Launcher system, final LeaderFailure failure, final long loadNs)
            throws IOException, InterruptedException {
        flushDisks();
        final long launchNs = System.nanoTime();
        try (ComparedCluster cluster = system.launch(true)) {
            final String log = cluster.logs().get(0);
            cluster.awaitLeader(log);
            try (Client client = cluster.connect(log)) {
                record(log, START, awaitAppend(log, client, launchNs));
                repeatOnFailure(log, () -> {
                    new CompareLoad(client::append).awaitAppend();
                    client.measure(1, loadNs);
                });
                failure.inflict(cluster.process(cluster.awaitLeader(log)));
                record(log, failure.pause(), awaitAppend(log, client, System.nanoTime()));
            }
        }
    }

    /** Returns the milliseconds from the given time to the next acknowledgement. */
    private static double awaitAppend(final String log, final Client client, final long sinceNs)
            throws IOException, InterruptedException {
        try {
            new CompareLoad(client::append).awaitAppend();
        } catch (final IOException e) {
            throw new IOException(log + ": " + e.getMessage(), e);
        }
        return (System.nanoTime() - sinceNs) / NS_PER_MS;
    }

    private void record(final String log, final Measure measure, final double ms) {
        if (measures.contains(measure)) {
            table.add(log, measure, ms);
            System.err.printf(Locale.ROOT, "  %s: %s: %,.0f%n", log, measure.title(), ms);
        }
    }

    /** A busy machine can cause a failover of its own, which fails an append. */
    private static void repeatOnFailure(final String log, final Attempt load) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                load.run();
                return;
            } catch (final IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new IOException(log + ": " + e.getMessage(), e);
                }
                System.err.println("  " + log + ": repeating the load, because " + e.getMessage());
            }
        }
    }

    /** Otherwise the next system would wait for the disk to write what the last one has not flushed. */
    private static void flushDisks() throws IOException, InterruptedException {
        new ProcessBuilder("sync").inheritIO().start().waitFor();
    }
}
