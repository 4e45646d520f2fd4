package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The order service of {@code docs/develop/streams.md} applies each order once, although its consumers and the leader are killed. */
@Tag("slow")
final class OrderServiceIT {
    private static final String PYTHON = Library.installed("conda/bin/python").toString();

    /** Runs the unchanged program, but stalls it between its first effect and that message's XACK. */
    private static final String STALL_BEFORE_XACK = """
            import runpy, signal, redis
            redis.Redis.xack = lambda *_: (print("stalled", flush=True), signal.pause())
            runpy.run_path("shop.py")
            """;

    private static final String PRINT_LEDGER = """
            import sqlite3, sys
            for row in sqlite3.connect(sys.argv[1]).execute("SELECT * FROM ledger"):
                print(*row)
            """;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void everyOrderTakesEffectExactlyOnce() throws IOException {
        Library.REDIS_PY.assume();
        saveExample();
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);

        // Both consumers die with a batch pending. Its first order has taken effect, and the others have not.
        placeAll(1, 20);
        try (RunningProgram billing = python("-c", STALL_BEFORE_XACK, "billing", "first");
                RunningProgram stock = python("-c", STALL_BEFORE_XACK, "stock", "first")) {
            billing.awaitLines("stall", lines -> lines.contains("stalled"));
            stock.awaitLines("stall", lines -> lines.contains("stalled"));
        }

        // Their successors die at an arbitrary point. Some orders are placed a second time.
        placeAll(11, 60);
        whileConsuming("second", () -> awaitDeliveriesBeyond(20));

        whileConsuming("third", () -> {
            try (RunningProgram producer = place(61, 200)) {
                awaitDeliveriesBeyond(70);
                cluster.kill(cluster.awaitLeader());
                awaitPlaced(producer, 200);
            }
            // The consumers may have finished before the kill, so give them work that needs the new leader.
            placeAll(201, 210);
            awaitBothGroups(
                    "acknowledge everything", group -> field(group, "lag") == 0 && field(group, "pending") == 0);
        });

        assertLedger("billing.db", 210, order -> "customer-" + order + " " + order);
        assertLedger("stock.db", 210, order -> "item-" + order + " -1");
    }

    private interface Steps {
        void run() throws IOException;
    }

    /** Runs a consumer in each group, and kills both after the steps. */
    private void whileConsuming(final String name, final Steps steps) throws IOException {
        final RunningProgram billing = python("shop.py", "billing", name);
        final RunningProgram stock = python("shop.py", "stock", name);
        try (billing;
                stock) {
            steps.run();
        } catch (final RuntimeException e) {
            throw new AssertionError("billing printed " + billing.lines() + ", and stock " + stock.lines(), e);
        }
    }

    private void saveExample() throws IOException {
        final String example = LanguagesPage.example("streams/shop.py", cluster);
        assertTrue(example.lines().count() <= 40, "the example has more than 40 lines");
        Files.writeString(cluster.directory().resolve("shop.py"), example);
    }

    /** Each order has its own customer and item, so a ledger row identifies its order. */
    private RunningProgram place(final int first, final int last) throws IOException {
        final StringBuilder orders = new StringBuilder("id,customer,item,price\n");
        for (int order = first; order <= last; order++) {
            orders.append("%1$d,customer-%1$d,item-%1$d,%1$d\n".formatted(order));
        }
        Files.writeString(cluster.directory().resolve("orders.csv"), orders);
        return python("shop.py", "place", "orders.csv");
    }

    private void placeAll(final int first, final int last) throws IOException {
        try (RunningProgram producer = place(first, last)) {
            awaitPlaced(producer, last);
        }
    }

    private static void awaitPlaced(final RunningProgram producer, final int order) {
        producer.awaitLines(
                "order " + order, lines -> lines.stream().anyMatch(line -> line.startsWith("placed " + order + " ")));
    }

    private void awaitDeliveriesBeyond(final int messages) {
        awaitBothGroups("receive more than " + messages, group -> field(group, "entries-read") > messages);
    }

    private void awaitBothGroups(final String what, final Predicate<List<?>> condition) {
        ProcessCluster.untilTrue("both groups " + what, () -> {
            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                return client.call("XINFO", "GROUPS", "shop") instanceof List<?> groups
                        && groups.size() == 2
                        && groups.stream().allMatch(group -> condition.test((List<?>) group));
            }
        });
    }

    /** Returns a number from a group's description, or -1 if it is null. */
    private static long field(final List<?> group, final String name) {
        return group.get(group.indexOf(name) + 1) instanceof Long number ? number : -1;
    }

    private void assertLedger(final String database, final int orders, final IntFunction<String> row) {
        try (RunningProgram reader = python("-c", PRINT_LEDGER, database)) {
            assertIterableEquals(
                    IntStream.rangeClosed(1, orders).mapToObj(row).sorted().toList(),
                    reader.awaitEnd().stream().sorted().toList());
        }
    }

    private RunningProgram python(final String... arguments) {
        return RunningProgram.start(
                cluster.directory(),
                Stream.concat(Stream.of(PYTHON), Stream.of(arguments)).toArray(String[]::new));
    }
}
