package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClientLoad;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.RedisContender;
import io.quorumlog.bench.Slices;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench groups}: consumer groups, with the same clients in turn at a cluster and at Redis. */
@Command(
        name = "scripts/bench groups",
        description = {
            "Measures consumer groups on three nodes with durability=fsync, alternating with one Redis (appendfsync always):"
                    + " messages per second from a producer to four consumers, the delay until a blocked consumer has a"
                    + " message, and what 1,000 blocked consumers cost a writer. Fails unless every message is delivered"
                    + " and acknowledged. Prints ratios with their 95%% confidence interval."
        },
        sortOptions = false)
@NullMarked
final class GroupsMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final List<String> ROWS = List.of("1000", "100", "delay", "blocked");

    /** One load's share of a round. */
    interface Turn {
        void take(long turnNs, boolean isCounted) throws IOException, InterruptedException;
    }

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            defaultValue = "1000,100,delay,blocked",
            description = "any of 1000 and 100 (the producer's pipeline), delay, blocked; default: all")
    private List<String> rows;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "30", description = "per row; default: 30")
    private int rounds;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "0.25", description = "per turn; default: 0.25")
    private double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "40",
            description = "seconds for the JVMs to compile; later rows get a quarter of it; default: 40")
    private double warmUpSeconds;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            defaultValue = "redis-server",
            description = "default: redis-server")
    private String redisProgram;

    @Spec
    private CommandSpec spec;

    private boolean isFirstRow = true;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    private GroupsMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("groups", new GroupsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Program.check(spec, ROWS.containsAll(rows), "--rows", "must be among " + String.join(", ", ROWS));
        Program.check(spec, rounds > 1, "--rounds", "must be at least 2");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        try (RedisContender redis = new RedisContender(redisProgram);
                LocalCluster cluster = LocalCluster.launch(MEMBERS)) {
            for (final String row : ROWS.stream().filter(rows::contains).toList()) {
                switch (row) {
                    case "delay" -> measureDelay(cluster, redis);
                    case "blocked" -> measureBlocked(cluster);
                    default -> measureFlow(cluster, redis, Integer.parseInt(row));
                }
                isFirstRow = false;
            }
        }
        return 0;
    }

    private void measureFlow(final LocalCluster cluster, final RedisContender redis, final int pipeline)
            throws IOException, InterruptedException {
        final int leader = cluster.awaitLeader();
        final Contender.Target target = redis.prepare();
        try (GroupFlow own = new GroupFlow(cluster.address(leader), cluster.processesFrom(leader), pipeline);
                GroupFlow other = new GroupFlow(target.address(), List.of(target.process()), pipeline)) {
            warmUp(own::takeTurn);
            alternate(own::takeTurn, other::takeTurn);
            System.out.printf(
                    Locale.ROOT, "A producer with pipelines of %,d XADDs, and 4 consumers with COUNT 100%n", pipeline);
            System.out.printf("  %-12s %s%n", "", GroupFlow.HEADER);
            System.out.printf("  %-12s %s%n  %-12s %s%n", "quorumlog", own.text(), redis.name(), other.text());
            System.out.printf(
                    "  throughput of quorumlog / %s: %s%n", redis.name(), Slices.ratio(own.rates(), other.rates()));
        }
    }

    private void measureDelay(final LocalCluster cluster, final RedisContender redis)
            throws IOException, InterruptedException {
        try (GroupDelay own = new GroupDelay(cluster.address(cluster.awaitLeader()));
                GroupDelay other = new GroupDelay(redis.prepare().address())) {
            warmUp(own::deliver, own::append);
            alternate(own::deliver, own::append, other::deliver);
            System.out.println("From XADD to a blocked consumer, one message at a time");
            System.out.printf(Locale.ROOT, "  %-12s p50 %.3f ms%n", "quorumlog", Slices.mean(own.deliveriesMs));
            System.out.printf(Locale.ROOT, "  %-12s p50 %.3f ms%n", "APPEND", Slices.mean(own.appendsMs));
            System.out.printf(Locale.ROOT, "  %-12s p50 %.3f ms%n", redis.name(), Slices.mean(other.deliveriesMs));
            System.out.printf("  delay / latency of APPEND: %s%n", Slices.ratio(own.deliveriesMs, own.appendsMs));
            System.out.printf(
                    "  delay / that of %s: %s%n", redis.name(), Slices.ratio(own.deliveriesMs, other.deliveriesMs));
        }
    }

    /** One request at a time would show a cost per event-loop iteration, and a pipeline a cost per message. */
    private void measureBlocked(final LocalCluster cluster) throws IOException, InterruptedException {
        final InetSocketAddress leader = cluster.address(cluster.awaitLeader());
        final Append add = Append.of(Contender.PAYLOAD_BYTES, 2, "XADD", "busy", "*", "p");
        try (GroupCrowd crowd = new GroupCrowd(leader);
                Slices oneAlone = new Slices(cluster, ClientLoad.ONE, add);
                Slices oneBeside = new Slices(cluster, ClientLoad.ONE, add);
                Slices manyAlone = new Slices(cluster, ClientLoad.PIPELINES, add);
                Slices manyBeside = new Slices(cluster, ClientLoad.PIPELINES, add)) {
            final Turn[] turns = {write(oneAlone, manyAlone), crowd.beside(write(oneBeside, manyBeside))};
            warmUp(turns);
            alternate(turns);
            printBlocked(ClientLoad.ONE, oneAlone, oneBeside);
            printBlocked(ClientLoad.PIPELINES, manyAlone, manyBeside);
        }
    }

    private static Turn write(final Slices... writers) {
        return (turnNs, isCounted) -> {
            for (final Slices writer : writers) {
                // This also lets the leader finish with the consumers that have just come or gone.
                writer.warmUp(turnNs / 4);
                if (isCounted) {
                    writer.measure(turnNs / writers.length);
                }
            }
        };
    }

    private static void printBlocked(final ClientLoad load, final Slices alone, final Slices beside) {
        System.out.printf("XADD beside 1,000 blocked consumers of other streams: %s%n", load.title());
        System.out.printf("  %-12s %s%n", "", Slices.HEADER);
        System.out.printf("  %-12s %s%n  %-12s %s%n", "with them", beside.text(), "without", alone.text());
        System.out.printf("  throughput with / without them: %s%n", Slices.ratio(beside.rates(), alone.rates()));
    }

    private void warmUp(final Turn... turns) throws IOException, InterruptedException {
        final double warmUpNs = warmUpSeconds * 1e9 / (isFirstRow ? 1 : 4);
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < warmUpNs; ) {
            for (final Turn turn : turns) {
                turn.take((long) (seconds * 1e9), false);
            }
        }
    }

    /** The first round does not count. */
    private void alternate(final Turn... turns) throws IOException, InterruptedException {
        final List<Turn> order = new ArrayList<>(List.of(turns));
        for (int round = 0; round <= rounds; round++) {
            // A fixed order could coincide with periodic work, such as starting a new log file.
            Collections.shuffle(order);
            for (final Turn turn : order) {
                turn.take((long) (seconds * 1e9), round > 0);
            }
        }
    }
}
