package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClientLoad;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench groups}: consumer groups, with the same clients in turn at a cluster and at Redis. */
@Command(
        name = "scripts/bench groups",
        description = {
            "Measures consumer groups on three nodes with durability=fsync, alternating with one Redis (appendfsync always):"
                    + " messages per second from a producer to four consumers, the delay until a blocked consumer has a"
                    + " message, and what 1,000 blocked consumers cost a writer. Fails unless every message is delivered"
                    + " and acknowledged. Prints ratios with their 95%% confidence interval.",
            "The rows 1000 and 100 are lengths of the producer's pipeline."
        },
        sortOptions = false)
final class GroupsMain implements Callable<Integer> {
    private static final List<String> ROWS = List.of("1000", "100", "delay", "blocked");

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 30, 0.25, ExperimentOptions.REDIS);

    /** The connections of the current row. */
    private final List<AutoCloseable> opened = new ArrayList<>();

    private GroupsMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("groups", new GroupsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final List<Contender> systems = options.launch(ROWS);
            for (final String row : ROWS.stream().filter(options::hasRow).toList()) {
                try {
                    switch (row) {
                        case "delay" -> measureDelay(systems);
                        case "blocked" -> measureBlocked(systems.get(0).prepare());
                        default -> measureFlow(systems, Integer.parseInt(row));
                    }
                } finally {
                    CloseHelper.closeAll(opened);
                    opened.clear();
                }
            }
        }
        return 0;
    }

    private <T extends AutoCloseable> T open(final T connections) {
        opened.add(connections);
        return connections;
    }

    private void measureFlow(final List<Contender> systems, final int pipeline)
            throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            row.add(new Series(system.name(), open(new GroupFlow(system.prepare(), pipeline))));
        }
        options.run(row);
        Series.printThroughput(
                String.format(
                        Locale.ROOT,
                        "A producer with pipelines of %,d XADDs, and 4 consumers with COUNT 100",
                        pipeline),
                row);
    }

    private void measureDelay(final List<Contender> systems) throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            final GroupDelay delay = open(new GroupDelay(system.prepare().address()));
            row.add(new Series(system.name(), delay::deliver));
            if (row.size() == 1) {
                row.add(new Series("APPEND", delay::append));
            }
        }
        options.run(row);
        System.out.println("From XADD to a blocked consumer, one message at a time");
        row.forEach(series -> System.out.println(series.text()));
        for (final Series other : row.subList(1, row.size())) {
            System.out.printf(
                    "  delay / that of %s: %s%n", other.name(), row.get(0).ratioTo(other, Sample::p50Ms));
        }
    }

    /** One request at a time would show a cost per event-loop iteration, and a pipeline a cost per message. */
    private void measureBlocked(final Contender.Target leader) throws IOException, InterruptedException {
        final GroupCrowd crowd = open(new GroupCrowd(leader.address()));
        for (final ClientLoad load : List.of(ClientLoad.ONE, ClientLoad.PIPELINES)) {
            final ClosedLoop writer =
                    open(load.connect(leader, Append.of(Contender.PAYLOAD_BYTES, 2, "XADD", "busy", "*", "p")));
            final Series.Workload write = turnNs -> {
                writer.burst(turnNs / 4); // The leader finishes with the consumers that have just come or gone.
                return Sample.time(leader.processes(), () -> writer.burst(turnNs));
            };
            final List<Series> row = List.of(new Series("XADD with them", write), new Series("without them", write));
            options.run(List.of(crowd.beside(row.get(0)), row.get(1)));
            Series.printThroughput("XADD beside 1,000 blocked consumers of other streams: " + load.title(), row);
        }
    }
}
