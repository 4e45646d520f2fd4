package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.LoadBalancer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Programs that were written for Redis Streams continue through a leader kill and a transfer, and lose nothing: each
 * {@link GroupConsumer} through Sentinel, and two Socket.IO servers through the load balancer. They share one cluster and
 * its faults, to save time.
 */
@Tag("slow")
final class StreamProgramsIT {
    private static final int MANY = 40;

    /** No consumer can process every twentieth order, so each group has pending messages that must survive the faults. */
    private static final String PRODUCER = """
            for number in range(10**9):
                try:
                    order_id = log.xadd("orders", {"quantity": number % 20 or "unknown"})
                    print("added", order_id.decode(), flush=True)
                except redis.RedisError as error:
                    print(repr(error), flush=True)
                time.sleep(0.02)
            """;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final Map<GroupConsumer, RunningProgram> consumers = new EnumMap<>(GroupConsumer.class);

    @Test
    void everyAcknowledgedMessageIsProcessedOrPendingAfterAKillAndATransfer() throws IOException {
        List.of(GroupConsumer.values()).forEach(consumer -> consumer.library.assume());
        SocketIoServer.assume();
        final int firstHttpPort = FreePorts.nextRun(cluster.size());
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.setting(id, "http", firstHttpPort + id - 1);
        }
        try (LoadBalancer balancer = new LoadBalancer(cluster, id -> firstHttpPort + id - 1)) {
            cluster.startAll();
            cluster.awaitLevel(Level.NEWEST);
            startConsumers();
            try (SocketIoServer east = SocketIoServer.start("east", cluster, balancer.port());
                    SocketIoServer west = SocketIoServer.start("west", cluster, balancer.port());
                    RunningProgram producer = Library.REDIS_PY.start(
                            cluster.directory(),
                            LanguagesPage.connecting(Library.REDIS_PY.program(cluster)) + PRODUCER)) {
                injectFaults(() -> {
                    awaitNewOrdersAcknowledged(producer);
                    east.awaitNewBroadcastFrom(west);
                    west.awaitNewBroadcastFrom(east);
                });

                List.of(producer, east.program(), west.program()).forEach(RunningProgram::close);
                consumers.keySet().forEach(consumer -> check(consumer, ids(producer.lines(), "added")));
                final String broadcasts = list("XRANGE", "socket.io", "-", "+").toString();
                east.checkBroadcastsFrom(west, broadcasts);
                west.checkBroadcastsFrom(east, broadcasts);
            }
        } finally {
            consumers.values().forEach(RunningProgram::close);
        }
    }

    private void startConsumers() throws IOException {
        for (final GroupConsumer consumer : GroupConsumer.values()) {
            ask(
                    reply -> "OK".equals(reply) || String.valueOf(reply).contains("BUSYGROUP"),
                    "XGROUP",
                    "CREATE",
                    "orders",
                    consumer.group,
                    "0",
                    "MKSTREAM");
            consumers.put(consumer, consumer.start(cluster));
        }
        // Orders that pile up while the programs start would only make the test longer.
        consumers.forEach((consumer, program) ->
                program.awaitLines("first read of " + consumer, lines -> hasFigure(consumer, "consumers", 1)));
    }

    private void injectFaults(final Runnable awaitProgress) {
        awaitProgress.run();

        final int killed = cluster.awaitLeader();
        cluster.kill(killed);
        awaitProgress.run();

        cluster.start(killed);
        cluster.awaitCommit(killed, cluster.figure(cluster.awaitAllCount(), "commit_index"));
        cluster.lead(cluster.follower(cluster.awaitLeader()));
        awaitProgress.run();
    }

    /** Waits until each consumer has acknowledged an order that was added well after this call. */
    private void awaitNewOrdersAcknowledged(final RunningProgram producer) {
        final int old = ids(producer.lines(), "added").size() + MANY;
        producer.awaitLines(MANY + " more orders", lines -> ids(lines, "added").size() > old);
        consumers.forEach((consumer, program) -> program.awaitLines("new order for " + consumer, lines -> {
            final List<String> added = ids(producer.lines(), "added");
            return !Collections.disjoint(Set.copyOf(added.subList(old, added.size())), ids(lines, "acknowledged"));
        }));
    }

    private void check(final GroupConsumer consumer, final List<String> added) {
        untilTrue(consumer + " to get every order", () -> hasFigure(consumer, "lag", 0));
        final RunningProgram program = consumers.get(consumer);
        program.close();
        final List<String> processed = ids(program.lines(), "processed");
        final Set<Object> pending = list("XPENDING", "orders", consumer.group, "-", "+", Integer.MAX_VALUE).stream()
                .map(message -> message.get(0))
                .collect(Collectors.toSet());

        assertEquals(
                List.of(),
                added.stream()
                        .filter(id -> !processed.contains(id) && !pending.contains(id))
                        .toList(),
                consumer + ": neither processed nor pending");
        assertEquals(
                List.of(),
                ids(program.lines(), "acknowledged").stream()
                        .filter(pending::contains)
                        .toList(),
                consumer + ": pending after a confirmed XACK");
        assertEquals(processed.stream().distinct().toList(), processed, consumer + ": delivered as new twice");
    }

    private boolean hasFigure(final GroupConsumer consumer, final String field, final long value) {
        return list("XINFO", "GROUPS", "orders").stream()
                .filter(group -> group.contains(consumer.group))
                .anyMatch(group -> group.get(group.indexOf(field) + 1).equals(value));
    }

    /** The IDs in the lines that begin with a word. */
    private static List<String> ids(final List<String> lines, final String word) {
        return lines.stream()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.split(" ", -1)[1])
                .toList();
    }

    private List<List<?>> list(final Object... words) {
        return ((List<?>) ask(List.class::isInstance, words))
                .stream().<List<?>>map(List.class::cast).toList();
    }

    /** Repeats a request that meets an election. */
    private Object ask(final Predicate<Object> isAnswer, final Object... words) {
        return await().atMost(ProcessCluster.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                                return client.call(words);
                            }
                        },
                        isAnswer);
    }
}
