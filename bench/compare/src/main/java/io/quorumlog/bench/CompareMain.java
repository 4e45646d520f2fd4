package io.quorumlog.bench;

import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench compare}: quorumlog, Kafka and Redis under the same load. */
@Command(
        name = "scripts/bench compare",
        description = "Measures quorumlog, Kafka and Redis in turn, with three nodes each. Prints their configuration,"
                + " and throughput, latency, failover time and memory as ratios.",
        sortOptions = false)
@NullMarked
final class CompareMain implements Callable<Integer> {
    private static final double NS_PER_S = 1e9;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "turns per system; default: 5")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "2",
            description = "length of one throughput or latency measurement; default: 2")
    private double seconds;

    /** On two cores, both Kafka and quorumlog need about a minute to reach their steady speed. */
    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "60",
            description = "load per system, and per Kafka topic, before the rounds; default: 60")
    private double warmUp;

    @Option(names = "--kills", paramLabel = "N", defaultValue = "3", description = "failovers per system; default: 3")
    private int kills;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            defaultValue = "redis-server",
            description = "default: redis-server; none skips Redis")
    private String redis;

    @Spec
    private CommandSpec spec;

    private CompareMain() {}

    public static void main(final String[] arguments) {
        // The clients would log every attempt to reach a node that is starting or was killed.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.exit(Program.run("compare", new CompareMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        Program.check(spec, warmUp >= 0, "--warm-up", "must not be negative");
        Program.check(spec, kills > 0, "--kills", "must be positive");
        final List<ComparedCluster.Launcher> systems =
                new ArrayList<>(List.of(shortTimeouts -> new ComparedQuorumLog(), ComparedKafka::new));
        String configuration = ComparedQuorumLog.CONFIGURATION + ComparedKafka.configuration();
        if (!redis.equals("none")) {
            configuration += ComparedRedis.configuration(redis);
            systems.add(shortTimeouts -> new ComparedRedis(redis, shortTimeouts));
        }
        printMethod();
        System.out.println(configuration);

        final CompareTable table = new CompareTable();
        final CompareRun run = new CompareRun(systems, table);
        run.measureLoad(rounds, (long) (seconds * NS_PER_S), (long) (warmUp * NS_PER_S));
        run.measureFailover(kills);
        System.out.println(Statistics.LEGEND + "\n\n" + table.results());
        System.out.println("How many times better quorumlog is, round by round; below 1, it is worse:\n");
        System.out.print(table.ratios(ComparedQuorumLog.NAME));
        return 0;
    }

    private void printMethod() {
        System.out.printf(
                Locale.ROOT,
                """
                Measured on %s: %d cores, JDK %s, --rounds %d --seconds %s --warm-up %s --kills %d.
                Each system has three nodes on loopback and one client, which appends %d-byte entries to one log.
                  Throughput: %,d appends in flight. Latency: one in flight.
                  Warm-up: the same for each system and for each Kafka topic.
                  Memory: the mean resident size of the three nodes after the throughput measurement.
                  Failover: from kill -9 of the leader until the client's next append is acknowledged, on a new cluster.
                  The "failover" settings apply only there, because they could cause false failovers under load.

                """,
                LocalDate.now(ZoneOffset.UTC),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                rounds,
                seconds,
                warmUp,
                kills,
                Contender.PAYLOAD_BYTES,
                CompareRun.IN_FLIGHT);
    }
}
