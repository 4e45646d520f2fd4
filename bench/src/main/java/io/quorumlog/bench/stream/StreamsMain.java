package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.NodeQuery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench streams}: the same {@code redis-benchmark} commands, sent in turn to a cluster and to Redis. */
@Command(
        name = "scripts/bench streams",
        description = {
            "Sends XADD and XRANGE with redis-benchmark to three nodes with durability=fsync, alternating with one Redis"
                    + " (appendfsync always). Prints the CPU time per request, and throughput ratios with their 95%%"
                    + " confidence interval."
        },
        sortOptions = false)
final class StreamsMain implements Callable<Integer> {
    private static final int FILL_PIPELINE = 1000;
    private static final List<String> ROWS =
            StreamLoad.ALL.stream().map(StreamLoad::name).toList();

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 20, 0.5, ExperimentOptions.REDIS);

    private StreamsMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("streams", new StreamsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final List<Contender> systems = options.launch(ROWS);
            for (final StreamLoad load : StreamLoad.ALL) {
                if (options.hasRow(load.name())) {
                    measure(load, systems);
                }
            }
        }
        return 0;
    }

    private void measure(final StreamLoad load, final List<Contender> systems)
            throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            final Contender.Target target = system.prepare();
            fill(target.address(), load);
            row.add(new Series(system.name(), new RedisBenchmark(target, load.options() + " " + load.command())));
            if (row.size() == 1 && load.isComparedWithAppend()) {
                row.add(new Series(
                        "APPEND", new RedisBenchmark(target, load.options() + " APPEND " + StreamLoad.PAYLOAD)));
            }
        }
        options.run(row);
        Series.printThroughput(load.title(), row);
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
}
