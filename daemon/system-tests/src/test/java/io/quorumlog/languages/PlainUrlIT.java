package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.LeaderFaults;
import io.quorumlog.process.LoadBalancer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Stream programs that know one address. {@code -Dfaults=100} makes a longer run. */
@Tag("slow")
final class PlainUrlIT {
    private static final int FAULTS = Integer.getInteger("faults", 3);

    /** Single commands, pipelines and transactions in turn. Any error ends it. */
    private static final String PRODUCER = """
            import os
            number = 0
            while not os.path.exists("stop"):
                began = time.monotonic()
                batch = log.pipeline(transaction=number % 4 == 0)
                for _ in range(5):
                    number += 1
                    batch.xadd("orders", {"quantity": number})
                number += 1
                for order_id in batch.execute() + [log.xadd("orders", {"quantity": number})]:
                    print("added", order_id.decode(), round(1000 * (time.monotonic() - began)), flush=True)
                time.sleep(0.01)
            """;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final Map<GroupConsumer, RunningProgram> consumers = new EnumMap<>(GroupConsumer.class);

    @AfterEach
    void stopConsumers() {
        consumers.values().forEach(RunningProgram::close);
    }

    @Test
    void librariesWithoutRetriesDoNotNoticeFailovers() throws IOException {
        cluster.setting("election-timeout-ms", Integer.getInteger("timeoutMs", 1000))
                .startAll();
        cluster.awaitLevel(Level.NEWEST);
        cluster.lead(2);
        for (final GroupConsumer consumer : GroupConsumer.values()) {
            consumer.library.assume();
            assertEquals("OK", ask("XGROUP", "CREATE", "orders", consumer.group, "0", "MKSTREAM"));
            consumers.put(consumer, consumer.startWithUrl(cluster));
        }
        consumers.forEach((consumer, program) -> program.awaitLines(
                "first read", lines -> !List.of().equals(ask("XINFO", "CONSUMERS", "orders", consumer.group))));
        final String connecting = GroupConsumer.PYTHON_WITH_URL.replace("ADDRESS", cluster.clientAddress(1));
        final List<String> added = produce(
                connecting,
                FAULTS,
                i -> List.of(LeaderFaults.values()).get(i % 3).inject(cluster, 1));
        consumers.forEach((consumer, program) -> {
            final List<String> lines = program.awaitLines(
                    "last order", all -> all.contains("acknowledged " + added.get(added.size() - 1)));
            assertEquals(
                    List.of(),
                    lines.stream()
                            .dropWhile(line -> !line.startsWith("processed"))
                            .filter(line -> !line.matches("(processed|acknowledged) .*"))
                            .toList(),
                    consumer + ": errors");
            assertEquals(added, words(lines, "processed", 1), consumer + " gets each order once, in order");
            assertEquals(List.of(), ask("XPENDING", "orders", consumer.group, "-", "+", 10), consumer + ": stranded");
        });
    }

    @Test
    void rollingRestartBehindALoadBalancerMakesRetriesSafe() throws IOException {
        Library.REDIS_PY.assume();
        final int firstHttpPort = FreePorts.nextRun(cluster.size());
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.setting(id, "http", firstHttpPort + id - 1);
        }
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (LoadBalancer balancer = LoadBalancer.toAnyNode(cluster, id -> firstHttpPort + id - 1)) {
            final String connecting = GroupConsumer.PYTHON_WITH_URL
                    .replace("ADDRESS", "127.0.0.1:" + balancer.port())
                    .replace("NoBackoff(), 0", "ConstantBackoff(0.05), 600");
            final List<String> added = produce(connecting, FAULTS, i -> {
                int id = i % cluster.size() + 1;
                assertEquals(0, cluster.terminate(id));
                cluster.start(id);
                cluster.awaitCommit(id, cluster.figure(cluster.awaitAllCount(), "commit_index"));
            });
            assertEquals((long) added.size(), ask("XLEN", "orders"));
        }
    }

    /** Checks that the stream has exactly the acknowledged orders, and returns their IDs. */
    private List<String> produce(final String connecting, final int faults, final IntConsumer inject)
            throws IOException {
        try (RunningProgram producer = Library.REDIS_PY.start(cluster.directory(), connecting + PRODUCER)) {
            for (int i = -1; i < faults; i++) {
                final int before = producer.lines().size();
                if (i >= 0) {
                    inject.accept(i);
                }
                final int after = producer.lines().size();
                final List<String> lines = producer.awaitLines(
                        "further orders", all -> words(all, "added", 1).size() > after + 20);
                System.out.println("fault " + i + ": longest pause "
                        + words(lines.subList(before, lines.size()), "added", 2).stream()
                                .mapToInt(Integer::parseInt)
                                .max()
                                .orElseThrow()
                        + " ms");
            }
            Files.createFile(cluster.directory().resolve("stop"));
            final List<String> lines = producer.awaitEnd();
            assertEquals(
                    List.of(),
                    lines.stream().filter(line -> !line.startsWith("added ")).toList());
            final List<String> added = words(lines, "added", 1);
            assertEquals(
                    added,
                    ((List<?>) ask("XRANGE", "orders", "-", "+"))
                            .stream().map(order -> ((List<?>) order).get(0)).toList());
            return added;
        }
    }

    private static List<String> words(final List<String> lines, final String first, final int position) {
        return lines.stream()
                .filter(line -> line.startsWith(first + " "))
                .map(line -> line.split(" ", -1)[position])
                .toList();
    }

    private Object ask(final Object... words) {
        try (RespClient client = cluster.client(1)) {
            return client.call(words);
        }
    }
}
