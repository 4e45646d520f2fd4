package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.quorumlog.client.Entry;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.QuorumLogClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One Java client appends numbers exactly once, and another tails them. Neither may ever fail. */
final class ExactlyOnceLoad implements AutoCloseable {
    private static final int IN_FLIGHT = 8;
    private static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final QuorumLogClient producer;
    private final QuorumLogClient consumer;
    /** Both lists hold "index payload". */
    private final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());

    private final List<String> received = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong longestPauseNs = new AtomicLong();
    private final CompletableFuture<Void> producing;
    private final CompletableFuture<Void> consuming;
    private volatile boolean isProducing = true;
    private volatile boolean isConsuming = true;

    /** Starts both clients, which are given only these addresses. The log must not have any client entries. */
    ExactlyOnceLoad(final String servers) {
        producer = client(servers);
        consumer = client(servers);
        producing = CompletableFuture.runAsync(this::produce, task -> new Thread(task, "producer").start());
        consuming = CompletableFuture.runAsync(this::consume, task -> new Thread(task, "consumer").start());
    }

    private static QuorumLogClient client(final String servers) {
        return QuorumLogClient.builder()
                .servers(servers)
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    private void produce() {
        while (isProducing) {
            final long beganNs = System.nanoTime();
            final int first = acknowledged.size();
            final List<CompletableFuture<Long>> appends = new ArrayList<>();
            for (int i = 0; i < IN_FLIGHT; i++) {
                appends.add(producer.appendAsync(Integer.toString(first + i).getBytes(UTF_8)));
            }
            appends.forEach(append -> acknowledged.add(append.join() + " " + acknowledged.size()));
            longestPauseNs.accumulateAndGet(System.nanoTime() - beganNs, Math::max);
            LockSupport.parkNanos(PACE_NS);
        }
    }

    private void consume() {
        try (LogTail tail = consumer.tail(0)) {
            while (isConsuming) {
                final Entry entry = tail.next(Duration.ofMillis(100));
                if (entry != null) {
                    received.add(entry.index() + " " + new String(entry.payload(), UTF_8));
                }
            }
        }
    }

    /** Waits until the tail has received entries that were sent after this call. */
    void awaitMore() {
        awaitReceived(acknowledged.size() + 2 * IN_FLIGHT);
    }

    private void awaitReceived(final int count) {
        ProcessCluster.untilTrue("the tail to receive " + count + " entries", () -> {
            // These throw if a client has failed.
            producing.getNow(null);
            consuming.getNow(null);
            return received.size() >= count;
        });
    }

    /** The longest wait for an acknowledgment since the previous call. */
    long takeLongestPauseMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNs.getAndSet(0));
    }

    /** Stops, and checks that the tail and every running node have exactly the acknowledged entries; returns how many. */
    int finish(final ProcessCluster cluster) {
        awaitMore();
        isProducing = false;
        producing.join();
        awaitReceived(acknowledged.size());
        isConsuming = false;
        consuming.join();

        assertIterableEquals(acknowledged, received);
        assertIterableEquals(
                acknowledged,
                cluster.awaitEqualLogs().stream()
                        .map(entry -> entry.index() + " " + entry.payload())
                        .toList());
        return acknowledged.size();
    }

    @Override
    public void close() {
        isProducing = false;
        isConsuming = false;
        producer.close();
        consumer.close();
    }
}
