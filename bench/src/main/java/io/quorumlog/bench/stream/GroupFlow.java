package io.quorumlog.bench.stream;

import io.quorumlog.bench.Slices;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * A producer and four consumers of one group. The producer waits for the replies to each pipeline. A consumer reads up to
 * 100 messages, acknowledges them with one XACK, and waits for that reply. A turn lasts until all its messages are acknowledged.
 */
@NullMarked
final class GroupFlow implements AutoCloseable {
    static final String HEADER = "messages/s   CPU ns per message: clients, leader, followers";

    private static final int CONSUMERS = 4;
    private static final int BLOCK_MS = 2000;
    private static final long POLL_MS = 100;

    private final GroupClient producer;
    private final int pipeline;
    private final List<ProcessHandle> processes = new ArrayList<>(List.of(ProcessHandle.current()));
    private final long[] cpuNs;
    private final ExecutorService consumers = Executors.newFixedThreadPool(CONSUMERS);
    private final BlockingQueue<List<Reply.Bulk>> batches = new LinkedBlockingQueue<>();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final List<Double> rates = new ArrayList<>();
    private long messages;

    /** @param servers the process that serves the address, and then its followers */
    GroupFlow(final InetSocketAddress address, final List<ProcessHandle> servers, final int pipeline)
            throws IOException {
        this.pipeline = pipeline;
        processes.addAll(servers);
        cpuNs = new long[processes.size()];
        final String stream = "flow:" + pipeline;
        producer = new GroupClient(address, stream);
        producer.call(GroupClient.createRequest(stream));
        for (int i = 0; i < CONSUMERS; i++) {
            final String name = "consumer-" + i;
            consumers.execute(() -> consume(address, stream, name));
        }
    }

    private void consume(final InetSocketAddress address, final String stream, final String name) {
        try (GroupClient client = new GroupClient(address, stream)) {
            final byte[] read = client.readRequest(name, BLOCK_MS);
            while (!consumers.isShutdown()) {
                client.send(read);
                final List<Reply.Bulk> ids = client.receiveMessages();
                if (!ids.isEmpty()) {
                    client.send(client.acknowledgeRequest(ids));
                    client.receiveAcknowledged(ids.size());
                    batches.add(ids);
                }
            }
        } catch (final IOException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    /** @throws IOException also unless each message was delivered and acknowledged exactly once */
    void takeTurn(final long turnNs, final boolean isCounted) throws IOException, InterruptedException {
        final byte[] request = producer.addRequest(pipeline);
        final List<Reply> added = new ArrayList<>();
        addCpuTimes(isCounted ? -1 : 0);
        final long startNs = System.nanoTime();
        do {
            producer.send(request);
            for (int i = 0; i < pipeline; i++) {
                added.add(producer.receive());
            }
        } while (System.nanoTime() - startNs < turnNs);
        final List<Reply> acknowledged = awaitAcknowledged(added.size());
        final long elapsedNs = System.nanoTime() - startNs;
        addCpuTimes(isCounted ? 1 : 0);
        producer.check(
                acknowledged.size() == added.size() && new HashSet<>(acknowledged).containsAll(added),
                "the acknowledged messages are not those that were added");
        producer.checkNothingPending();
        if (isCounted) {
            rates.add(added.size() * 1e9 / elapsedNs);
            messages += added.size();
        }
    }

    private List<Reply> awaitAcknowledged(final int count) throws IOException, InterruptedException {
        final List<Reply> ids = new ArrayList<>(count);
        final long startNs = System.nanoTime();
        while (ids.size() < count) {
            final List<Reply.Bulk> batch = batches.poll(POLL_MS, TimeUnit.MILLISECONDS);
            final Exception cause = failure.get();
            if (cause != null) {
                throw new IOException("a consumer failed: " + cause.getMessage(), cause);
            } else if (batch != null) {
                ids.addAll(batch);
            } else if (System.nanoTime() - startNs > GroupClient.PATIENCE_NS) {
                throw new IOException("only " + ids.size() + " of " + count + " messages were acknowledged");
            }
        }
        return ids;
    }

    private void addCpuTimes(final int sign) {
        for (int i = 0; i < cpuNs.length; i++) {
            final Duration total = processes.get(i).info().totalCpuDuration().orElse(Duration.ZERO);
            cpuNs[i] += sign * total.toNanos();
        }
    }

    /** Messages per second, turn by turn. */
    List<Double> rates() {
        return rates;
    }

    /** The columns of {@link #HEADER}. */
    String text() {
        final StringBuilder text =
                new StringBuilder(String.format(Locale.ROOT, "%,10.0f %21s", Slices.mean(rates), ""));
        for (final long ns : cpuNs) {
            text.append(String.format(Locale.ROOT, " %,7d", ns / messages));
        }
        return text.toString();
    }

    @Override
    public void close() {
        consumers.shutdownNow();
        producer.close();
    }
}
