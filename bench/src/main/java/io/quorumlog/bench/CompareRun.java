package io.quorumlog.bench;

import io.quorumlog.bench.CompareTable.Metric;
import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The measurements of {@code scripts/bench compare}. Progress goes to standard error. */
@NullMarked
final class CompareRun {
    static final int IN_FLIGHT = ClientLoad.PIPELINES.inFlight();

    private static final long LOAD_BEFORE_KILL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_LOAD_ATTEMPTS = 5;
    private static final double NS_PER_MS = 1e6;

    private final List<ComparedCluster.Launcher> systems;
    private final CompareTable table;

    private record Log(String name, ComparedCluster cluster, ComparedCluster.Client client) {}

    CompareRun(final List<ComparedCluster.Launcher> systems, final CompareTable table) {
        this.systems = systems;
        this.table = table;
    }

    /** Measures all but failover. The systems take short turns, because a machine's speed changes within minutes. */
    void measureLoad(final int rounds, final long measureNs, final long warmUpNs)
            throws IOException, InterruptedException {
        final List<ComparedCluster> clusters = new ArrayList<>();
        final List<Log> logs = new ArrayList<>();
        try {
            System.err.println("starting the clusters");
            for (final ComparedCluster.Launcher system : systems) {
                final ComparedCluster cluster = system.launch(false);
                clusters.add(cluster);
                cluster.logs().forEach(name -> logs.add(new Log(name, cluster, cluster.connect(name))));
                cluster.logs().forEach(table::addSystem);
            }
            System.err.println("warming up, and then " + rounds + " rounds");
            new Experiment(rounds, measureNs)
                    .run(
                            warmUpNs,
                            logs.stream()
                                    .<Experiment.Turn>map(log -> (turnNs, isCounted) ->
                                            takeTurn(log, turnNs, isCounted ? table : new CompareTable()))
                                    .toList());
        } finally {
            try {
                logs.forEach(log -> log.client().close());
            } finally {
                clusters.forEach(ComparedCluster::close);
            }
        }
    }

    private static void takeTurn(final Log log, final long measureNs, final CompareTable results)
            throws IOException, InterruptedException {
        log.cluster().awaitLeader(log.name());
        final CompareLoad load = new CompareLoad(log.name(), log.client());
        load.awaitAppend();
        final LoadResult single = load.run(1, measureNs);
        results.add(log.name(), Metric.P50, single.percentileMs(50));
        results.add(log.name(), Metric.P99, single.percentileMs(99));
        final double rate = load.run(IN_FLIGHT, measureNs).appendsPerSecond();
        results.add(log.name(), Metric.THROUGHPUT, rate);
        // Shows whether the warm-up was long enough.
        System.err.printf(
                Locale.ROOT, "  %s: %,.0f appends/s, p50 %.2f ms%n", log.name(), rate, single.percentileMs(50));
        long residentKib = 0;
        for (int id = 1; id <= ComparedCluster.NODES; id++) {
            residentKib += RestingClients.residentKib(log.cluster().process(id));
        }
        results.add(log.name(), Metric.MEMORY, residentKib / 1024.0 / ComparedCluster.NODES);
        log.cluster().freeMemory();
        // Otherwise the next system would wait for the disk to write what this one has not flushed.
        new ProcessBuilder("sync").inheritIO().start().waitFor();
    }

    /** Measures each system alone and on a new cluster, because short timeouts do not tolerate other load. */
    void measureFailover(final int kills) throws IOException, InterruptedException {
        for (final ComparedCluster.Launcher system : systems) {
            try (ComparedCluster cluster = system.launch(true)) {
                measureFailover(cluster, kills);
            }
        }
    }

    private void measureFailover(final ComparedCluster cluster, final int kills)
            throws IOException, InterruptedException {
        final String log = cluster.logs().get(0);
        try (ComparedCluster.Client client = cluster.connect(log)) {
            final CompareLoad load = new CompareLoad(log, client);
            for (int kill = 1; kill <= kills; kill++) {
                System.err.println("failover " + kill + " of " + kills + ": " + log);
                loadBeforeKill(cluster, log, load);
                final int leader = cluster.awaitLeader(log);
                final long startNs = System.nanoTime();
                cluster.process(leader).destroyForcibly();
                load.awaitAppend();
                final double elapsedMs = (System.nanoTime() - startNs) / NS_PER_MS;
                cluster.logs().forEach(name -> table.add(name, Metric.FAILOVER, elapsedMs));
                if (kill < kills) {
                    cluster.restart(leader);
                }
            }
        }
    }

    /** With the short timeouts, a busy machine can cause a failover of its own, which fails an append. */
    private static void loadBeforeKill(final ComparedCluster cluster, final String log, final CompareLoad load)
            throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            cluster.awaitLeader(log);
            load.awaitAppend();
            try {
                load.run(1, LOAD_BEFORE_KILL_NS);
                return;
            } catch (final IOException e) {
                if (attempt == MAX_LOAD_ATTEMPTS) {
                    throw e;
                }
                System.err.println("  repeating the load before the kill: " + e.getMessage());
            }
        }
    }
}
