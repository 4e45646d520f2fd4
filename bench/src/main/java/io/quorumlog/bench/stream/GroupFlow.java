package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * A producer and four consumers of one group. The producer waits for the replies to each pipeline. A consumer reads up to
 * 100 messages, acknowledges them with one XACK, and waits for that reply. A turn lasts until all its messages are acknowledged.
 */
final class GroupFlow implements Series.Workload, AutoCloseable {

    private static final int CONSUMERS = 4;
    private static final int BLOCK_MS = 2000;
    private static final long POLL_MS = 100;

    /** A single pipeline that is repeated would lack a third of the keys, and have a few of them five times as often as the mean. */
    private static final int DISTINCT_PIPELINES = 64;

    private final GroupClient producer;
    private final int pipeline;
    private final List<byte[]> requests;
    private final List<ProcessHandle> processes;
    private final ExecutorService consumers = Executors.newFixedThreadPool(CONSUMERS);
    private final BlockingQueue<List<Reply.Bulk>> batches = new LinkedBlockingQueue<>();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private int sentPipelines;

    GroupFlow(final Contender.Target target, final int pipeline) throws IOException {
        this(target, "flow:" + pipeline, pipeline, 0);
    }

    /** With this many keys in the messages, unless that is 0. */
    GroupFlow(final Contender.Target target, final String stream, final int pipeline, final int keys)
            throws IOException {
        this.pipeline = pipeline;
        processes = target.processes();
        final InetSocketAddress address = target.address();

        producer = new GroupClient(address, stream);
        final Random random = new Random(1);
        requests = keys == 0
                ? List.of(producer.addRequest(pipeline))
                : Stream.generate(() -> producer.addRequest(pipeline, keys, random))
                        .limit(DISTINCT_PIPELINES)
                        .toList();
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
    @Override
    public Sample run(final long turnNs) throws IOException, InterruptedException {

        final List<Reply> added = new ArrayList<>();
        final List<Reply> acknowledged = new ArrayList<>();
        final Sample sample = Sample.time(processes, () -> {
            final long startNs = System.nanoTime();
            do {
                producer.send(requests.get(sentPipelines++ % requests.size()));
                for (int i = 0; i < pipeline; i++) {
                    added.add(producer.receive());
                }
            } while (System.nanoTime() - startNs < turnNs);
            acknowledged.addAll(awaitAcknowledged(added.size()));
            return added.size();
        });
        producer.check(
                acknowledged.size() == added.size() && new HashSet<>(acknowledged).containsAll(added),
                "the acknowledged messages are not those that were added");
        producer.checkNothingPending();
        return sample;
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

    @Override
    public void close() {
        consumers.shutdownNow();
        producer.close();
    }
}
