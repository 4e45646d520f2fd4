package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.RedisContender;
import io.quorumlog.bench.Slices;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench streams}: the same {@code redis-benchmark} commands, sent in turn to a cluster and to Redis. */
@Command(
        name = "scripts/bench streams",
        description = {
            "Sends XADD and XRANGE with redis-benchmark to three nodes with durability=fsync, alternating with one Redis"
                    + " (appendfsync always). Prints the CPU time per request, and throughput ratios with their 95%%"
                    + " confidence interval."
        },
        sortOptions = false)
@NullMarked
final class StreamsMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final int FILL_PIPELINE = 1000;
    private static final int UNCOUNTED_ROUNDS = 3;

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            defaultValue = "few,many,50,range",
            description = "any of few, many, 50, range; default: all")
    private List<String> rows;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "20", description = "per row; default: 20")
    private int rounds;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "0.5", description = "per turn; default: 0.5")
    private double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "48",
            description = "seconds for a cluster's JVMs to compile; later rows get a quarter of it; default: 48")
    private double warmUpSeconds;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            defaultValue = "redis-server",
            description = "default: redis-server; none skips Redis")
    private String redisProgram;

    @Option(names = "--against", paramLabel = "CLONE", description = "another built clone of quorumlog to compare with")
    private @Nullable Path clone;

    @Spec
    private CommandSpec spec;

    private boolean isFirstRow = true;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    private StreamsMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("streams", new StreamsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        final List<String> names = StreamLoad.ALL.stream().map(StreamLoad::name).toList();
        Program.check(spec, names.containsAll(rows), "--rows", "must be among " + String.join(", ", names));
        Program.check(spec, rounds > 1, "--rounds", "must be at least 2");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        Program.check(
                spec,
                clone == null || Files.isExecutable(clone.resolve("scripts/node")),
                "--against",
                clone + " has no scripts/node");
        try (RedisContender redis = redisProgram.equals("none") ? null : new RedisContender(redisProgram);
                LocalCluster own = LocalCluster.launch(MEMBERS);
                LocalCluster other = clone == null ? null : LocalCluster.launch(clone, MEMBERS)) {
            for (final StreamLoad load : StreamLoad.ALL) {
                if (rows.contains(load.name())) {
                    compare(load.title(), prepare(load, own, other, redis));
                    isFirstRow = false;
                }
            }
        }
        return 0;
    }

    /** Fills and warms the systems, and returns their loads, ours first. */
    private List<RedisBenchmark> prepare(
            final StreamLoad load,
            final LocalCluster own,
            final @Nullable LocalCluster other,
            final @Nullable RedisContender redis)
            throws IOException, InterruptedException {
        final String arguments = load.options() + " " + load.command();
        final List<RedisBenchmark> loads = new ArrayList<>();
        fill(own.address(own.awaitLeader()), load);
        loads.add(at(own, "quorumlog", arguments));
        if (load.isComparedWithAppend()) {
            loads.add(at(own, "APPEND", load.options() + " APPEND " + StreamLoad.PAYLOAD));
        }
        warmUp(loads);
        if (other != null) {
            fill(other.address(other.awaitLeader()), load);
            final RedisBenchmark atOther = at(other, "other build", arguments);
            warmUp(List.of(atOther));
            loads.add(atOther);
        }
        if (redis != null) {
            final Contender.Target target = redis.prepare();
            fill(target.address(), load);
            loads.add(new RedisBenchmark(redis.name(), target.address(), List.of(target.process()), arguments));
        }
        return loads;
    }

    private static RedisBenchmark at(final LocalCluster cluster, final String name, final String arguments) {
        final int leader = cluster.awaitLeader();
        return new RedisBenchmark(name, cluster.address(leader), cluster.processesFrom(leader), arguments);
    }

    /** Replaces all streams by the one that a load reads, if any. */
    private static void fill(final InetSocketAddress address, final StreamLoad load) throws IOException {
        try (NodeQuery query = new NodeQuery(address)) {
            query.ask("FLUSHALL");
            for (int first = 1; first <= load.messages(); first += FILL_PIPELINE) {
                query.ask(IntStream.range(first, Math.min(first + FILL_PIPELINE, load.messages() + 1))
                        .mapToObj(id -> "XADD " + StreamLoad.FILLED + " " + id + " p " + StreamLoad.PAYLOAD)
                        .toList());
            }
        }
    }

    private void warmUp(final List<RedisBenchmark> loads) throws IOException, InterruptedException {
        final double warmUpNs = warmUpSeconds * 1e9 / (isFirstRow ? 1 : 4);
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < warmUpNs; ) {
            for (final RedisBenchmark load : loads) {
                load.warmUp(seconds);
            }
        }
    }

    private void compare(final String title, final List<RedisBenchmark> loads)
            throws IOException, InterruptedException {
        final List<RedisBenchmark> order = new ArrayList<>(loads);
        // The first rounds find each system's rate, and create Redis' streams.
        for (int round = -UNCOUNTED_ROUNDS; round < rounds; round++) {
            // A fixed order could coincide with periodic work, such as starting a new log file.
            Collections.shuffle(order);
            for (final RedisBenchmark load : order) {
                if (round < 0) {
                    load.warmUp(seconds);
                } else {
                    load.measure(seconds);
                }
            }
        }
        System.out.printf("%s%n  %-12s %s%n", title, "", RedisBenchmark.HEADER);
        loads.forEach(load -> System.out.printf("  %-12s %s%n", load.name(), load.text()));
        final RedisBenchmark own = loads.get(0);
        for (final RedisBenchmark load : loads.subList(1, loads.size())) {
            System.out.printf(
                    "  throughput of %s / %s: %s%n", own.name(), load.name(), Slices.ratio(own.rates(), load.rates()));
        }
    }
}
