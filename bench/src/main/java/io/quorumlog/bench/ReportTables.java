package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.Append;
import io.quorumlog.processes.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.NullMarked;

/** Measures and prints the tables of {@link ReportMain}. Each result is the median of the rounds. */
@NullMarked
final class ReportTables {
    private static final int MEMBERS = 3;
    private static final int READ_ENTRIES = 1_000_000;
    private static final double NS_PER_MS = 1e6;

    private final int rounds;
    private final long roundNs;

    private interface Measurement {
        double run() throws IOException;
    }

    private interface Failure {
        void inject() throws IOException;
    }

    ReportTables(final int rounds, final long roundNs) {
        this.rounds = rounds;
        this.roundNs = roundNs;
    }

    /** @param redisProgram if it cannot be started, the comparison stays empty */
    void appends(final String redisProgram) throws IOException, InterruptedException {
        final List<Contender> servers = new ArrayList<>(List.of(cluster("quorumlog")));
        try {
            try {
                servers.add(new RedisContender(redisProgram));
            } catch (final IOException e) {
                System.err.println("bench: report: without Redis: " + e.getMessage());
            }
            warmUp(servers);
            header("Load", "Appends/s", "p50 ms", "p99 ms", "Throughput / Redis", "p50 / Redis");
            for (final ClientLoad load :
                    ClientLoad.GROUPS.stream().flatMap(List::stream).toList()) {
                final List<Series> results = alternate(load, servers);
                final Series own = results.get(0);
                final boolean hasRedis = results.size() > 1;
                row(
                        load.title(),
                        String.format(Locale.ROOT, "%,.0f", own.median(Sample::rate)),
                        String.format(Locale.ROOT, "%.2f", own.median(Sample::p50Ms)),
                        String.format(Locale.ROOT, "%.2f", own.median(Sample::p99Ms)),
                        hasRedis && !load.hasFixedRate() ? own.ratioTo(results.get(1), Sample::rate) : "",
                        hasRedis ? own.ratioTo(results.get(1), Sample::p50Ms) : "");
            }
        } finally {
            servers.forEach(Contender::close);
        }
    }

    void settings() throws IOException, InterruptedException {
        final Path certificates = LocalCluster.newDirectory("certificates");
        final List<Contender> servers = new ArrayList<>();
        try {
            createCertificates(certificates);
            servers.add(cluster("default"));
            servers.add(cluster("`write-mode=direct`", "--write-mode=direct"));
            servers.add(cluster("`durability=page-cache`", "--durability=page-cache"));
            servers.add(cluster(
                    "`tls-peers=only`",
                    LocalCluster.peerTls(certificates.toString()).toArray(String[]::new)));
            warmUp(servers);
            final List<Series> saturated = alternate(ClientLoad.PIPELINES, servers);
            final List<Series> single = alternate(ClientLoad.ONE, servers);
            header("Setting", "Throughput / default, 1,024 in flight", "p50 / default, 1 in flight");
            for (int i = 1; i < servers.size(); i++) {
                row(
                        servers.get(i).name(),
                        saturated.get(i).ratioTo(saturated.get(0), Sample::rate),
                        single.get(i).ratioTo(single.get(0), Sample::p50Ms));
            }
        } finally {
            servers.forEach(Contender::close);
            FileTree.delete(certificates);
        }
    }

    private static void createCertificates(final Path directory) throws IOException, InterruptedException {
        final String script = LocalCluster.root()
                .resolve("scripts/certificates")
                .toAbsolutePath()
                .toString();
        final Process process = new ProcessBuilder(script, "--dir", directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (process.waitFor() != 0) {
            throw new IOException("scripts/certificates failed; run it to see why");
        }
    }

    void reads() throws IOException, InterruptedException {
        header("Command", "Entries/s on one connection");
        for (final String command : List.of("TAIL", "READ")) {
            final ReadBenchmark benchmark = new ReadBenchmark();
            benchmark.command = command;
            benchmark.member = "leader";
            benchmark.payloadBytes = Contender.PAYLOAD_BYTES;
            benchmark.entries = (int) Math.max(10_000, READ_ENTRIES * roundNs / TimeUnit.SECONDS.toNanos(1));
            benchmark.start();
            try {
                row("`" + command + "`", repeat(() -> entriesPerSecond(benchmark)));
            } finally {
                benchmark.stop();
            }
        }
    }

    private double entriesPerSecond(final ReadBenchmark benchmark) throws IOException {
        final int batch = 1_000;
        final long startNs = System.nanoTime();
        long entries = 0;
        while (System.nanoTime() - startNs < roundNs) {
            for (int i = 0; i < batch; i++) {
                benchmark.entry();
            }
            entries += batch;
        }
        return entries * 1e9 / (System.nanoTime() - startNs);
    }

    void failover() throws IOException, InterruptedException {
        header("What happens to the leader", "ms until the next append is acknowledged");
        final ElectionBenchmark benchmark = new ElectionBenchmark();
        benchmark.durability = "fsync";
        benchmark.electionTimeoutMs = 300;
        benchmark.certificates = "";
        benchmark.start();
        try {
            row("Its process is killed (`kill -9`)", failover(benchmark, benchmark::kill));
            row("It goes silent, like a dead machine (`SIGSTOP`)", failover(benchmark, benchmark::silence));
            row("It shuts down (`SIGTERM`)", failover(benchmark, benchmark::stop));
            row("It transfers leadership (`TRANSFER`)", failover(benchmark, benchmark::transfer));
        } finally {
            benchmark.end();
        }
    }

    private String failover(final ElectionBenchmark benchmark, final Failure failure)
            throws IOException, InterruptedException {
        return repeat(() -> {
            benchmark.prepare();
            final long startNs = System.nanoTime();
            failure.inject();
            final long elapsedNs = System.nanoTime() - startNs;
            benchmark.repair();
            return elapsedNs / NS_PER_MS;
        });
    }

    void resources() throws IOException, InterruptedException {
        header("Resource", "Result");
        try (ClusterContender server = cluster("quorumlog")) {
            warmUp(List.of(server));
            ClientLoad.PIPELINES.run(server.prepare(), rounds * roundNs);
            final Contender.Target leader = server.prepare();
            final Map<String, String> status = NodeQuery.status(leader.address());
            final long bytes = Long.parseLong(status.get("log_bytes"));
            final long entries = Long.parseLong(status.get("last_index"));
            row("Disk space per entry", bytes / entries + " bytes");
            row(
                    "Leader's resident memory after saturation",
                    RestingClients.residentKib(leader.process()) / 1024 + " MiB");
            row("Leader's cost of " + RestingClients.TITLE, RestingClients.run(leader, 2L * rounds * roundNs));
            row(
                    String.format(Locale.ROOT, "Restart of a killed follower with %,d entries", entries),
                    repeat(() -> restartMs(server.cluster())) + " ms");
        }
    }

    private static double restartMs(final LocalCluster cluster) throws IOException {
        final int follower = cluster.next(cluster.awaitLeader());
        cluster.kill(follower);
        final long startNs = System.nanoTime();
        cluster.restart(follower);
        cluster.awaitAnswer(follower);
        return (System.nanoTime() - startNs) / NS_PER_MS;
    }

    private static ClusterContender cluster(final String name, final String... settings) {
        return new ClusterContender(name, LocalCluster.launch(MEMBERS, settings), Append.of(Contender.PAYLOAD_BYTES));
    }

    private void warmUp(final List<Contender> servers) throws IOException, InterruptedException {
        new Experiment(rounds, roundNs).warmUp(2L * rounds * roundNs, ClientLoad.WARM_UP.at(servers));
    }

    /** Returns one series per server. The servers alternate, because a machine's speed changes within minutes. */
    private List<Series> alternate(final ClientLoad load, final List<Contender> servers)
            throws IOException, InterruptedException {
        final List<Series> results = load.at(servers);
        new Experiment(rounds, roundNs).run(rounds * roundNs / 2, results);
        return results;
    }

    /** Discards one warm-up round, and returns the summary of the others. */
    private String repeat(final Measurement measurement) throws IOException, InterruptedException {
        final DoubleStream.Builder values = DoubleStream.builder();
        measurement.run();
        new Experiment(rounds, roundNs).run(0, List.of((turnNs, isCounted) -> values.add(measurement.run())));
        return Statistics.summary("%,.0f", values.build());
    }

    private static void header(final String... titles) {
        System.out.println();
        row(titles);
        row(Collections.nCopies(titles.length, "---").toArray(String[]::new));
    }

    private static void row(final String... cells) {
        System.out.println("| " + String.join(" | ", cells) + " |");
    }
}
