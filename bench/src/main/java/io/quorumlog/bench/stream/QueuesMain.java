package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench queues}: ORDERBY and SCHEDULE. */
@Command(
        name = "scripts/bench queues",
        description =
                "Measures a group with ORDERBY and 1,000 keys in turn with one without it (ordered), how late scheduled messages"
                        + " reach a blocked consumer (due), and how long 100,000 that are due at once take to move (burst).",
        sortOptions = false)
final class QueuesMain implements Callable<Integer> {
    private static final List<String> ROWS = List.of("ordered", "due", "burst");
    private static final int KEYS = 1000;
    private static final int PIPELINE = 1000;
    private static final int DUE_MESSAGES = 1000;
    private static final int DUE_INTERVAL_MS = 7;
    private static final int BURST_MESSAGES = 100_000;
    private static final int BURST_LEAD_MS = 5000;

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 20, 0.25, "none");

    private QueuesMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("queues", new QueuesMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final Contender.Target leader = options.launch(ROWS).get(0).prepare();
            try (NodeQuery query = new NodeQuery(leader.address())) {
                if (options.hasRow("ordered")) {
                    ordered(leader, query);
                }
                if (options.hasRow("due")) {
                    due(leader, query);
                }
                if (options.hasRow("burst")) {
                    burst(query, "in the order of their IDs", 0);
                    burst(query, "in random order", 100);
                }
            }
        }
        return 0;
    }

    private void ordered(final Contender.Target leader, final NodeQuery query)
            throws IOException, InterruptedException {
        try (GroupFlow ordered = new GroupFlow(leader, "ordered", PIPELINE, KEYS);
                GroupFlow plain = new GroupFlow(leader, "plain", PIPELINE, KEYS)) {
            query.ask("XGROUP POLICY ordered " + GroupClient.GROUP + " REDELIVER 60000 ORDERBY k");
            final List<Series> row = List.of(new Series("ORDERBY", ordered), new Series("no policy", plain));
            options.run(row);
            Series.printThroughput("A producer with 1,000 random keys, and 4 consumers with COUNT 100", row);
        }
    }

    private static void due(final Contender.Target leader, final NodeQuery query) throws IOException {
        try (GroupClient consumer = new GroupClient(leader.address(), "due")) {
            consumer.call(GroupClient.createRequest("due"));
            query.ask("XCFGSET due:later SCHEDULE at due");
            final long firstMs = System.currentTimeMillis() + 1000;
            query.ask(IntStream.range(0, DUE_MESSAGES)
                    .mapToObj(i -> add("due:later", firstMs + (long) i * DUE_INTERVAL_MS))
                    .toList());
            final long[] lateMs = new long[DUE_MESSAGES];
            for (int received = 0; received < DUE_MESSAGES; ) {
                consumer.send(consumer.readRequest("consumer", 0));
                for (int left = consumer.receiveMessages().size(); left > 0; left--, received++) {
                    lateMs[received] = System.currentTimeMillis() - firstMs - (long) received * DUE_INTERVAL_MS;
                }
            }
            Arrays.sort(lateMs);
            consumer.check(lateMs[0] >= 0, "a message has arrived early");
            System.out.println("A scheduled message reaches a blocked consumer " + lateMs[DUE_MESSAGES / 2]
                    + " ms after its time, and at p99 " + lateMs[DUE_MESSAGES * 99 / 100] + " ms after it");
        }
    }

    private static void burst(final NodeQuery query, final String order, final int spreadMs)
            throws IOException, InterruptedException {
        final Random random = new Random(1);
        final long dueMs = System.currentTimeMillis() + BURST_LEAD_MS;
        query.ask(List.of("DEL burst", "XCFGSET burst:later SCHEDULE at burst"));
        for (int added = 0; added < BURST_MESSAGES; added += PIPELINE) {
            query.ask(IntStream.range(0, PIPELINE)
                    .mapToObj(i -> add("burst:later", dueMs + random.nextInt(spreadMs + 1)))
                    .toList());
        }
        if (System.currentTimeMillis() >= dueMs) {
            throw new IOException("the messages were due before all had been added");
        }
        while (!query.ask("XLEN burst").equals(new Reply.Number(BURST_MESSAGES))) {
            if (System.currentTimeMillis() - dueMs > TimeUnit.NANOSECONDS.toMillis(GroupClient.PATIENCE_NS)) {
                throw new IOException("the due messages have not all moved");
            }
            Thread.sleep(10);
        }
        System.out.printf(
                Locale.ROOT,
                "%,d messages that are due at once, %s, move in %.1f s%n",
                BURST_MESSAGES,
                order,
                (System.currentTimeMillis() - dueMs) / 1e3);
    }

    private static String add(final String stream, final long atMs) {
        return "XADD " + stream + " * at " + atMs + " p " + StreamLoad.PAYLOAD;
    }
}
