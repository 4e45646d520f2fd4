package io.quorumlog.bench.stream;

import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Statistics;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.DoubleStream;

/** Times one message at a time, from sending its XADD until a blocked consumer has it, and for comparison a plain APPEND. */
final class GroupDelay implements AutoCloseable {
    private static final String STREAM = "delay";
    private static final byte[] APPEND = Requests.of("APPEND", StreamLoad.PAYLOAD);

    private final GroupClient producer;
    private final GroupClient consumer;
    private final byte[] add;
    private final byte[] read;

    private interface Timing {
        long takeNs() throws IOException;
    }

    GroupDelay(final InetSocketAddress address) throws IOException {
        producer = new GroupClient(address, STREAM);
        consumer = new GroupClient(address, STREAM);
        add = producer.addRequest(1);
        read = consumer.readRequest("consumer", 0);
        producer.call(GroupClient.createRequest(STREAM));
        consumer.send(read);
    }

    Sample deliver(final long turnNs) throws IOException {
        final Sample sample = takeTurn(this::deliverOne, turnNs);
        producer.checkNothingPending();
        return sample;
    }

    Sample append(final long turnNs) throws IOException {
        return takeTurn(this::appendOne, turnNs);
    }

    private static Sample takeTurn(final Timing timing, final long turnNs) throws IOException {
        final DoubleStream.Builder timesMs = DoubleStream.builder();
        final long startNs = System.nanoTime();
        do {
            timesMs.add(timing.takeNs() / 1e6);
        } while (System.nanoTime() - startNs < turnNs);
        return Sample.ofLatency(Statistics.median(timesMs.build()));
    }

    private long deliverOne() throws IOException {
        final long startNs = System.nanoTime();
        producer.send(add);
        final List<Reply.Bulk> ids = consumer.receiveMessages();
        final long elapsedNs = System.nanoTime() - startNs;
        consumer.check(ids.equals(List.of(producer.receive())), "the delivered message is not the one that was added");
        // Both requests arrive together, so the consumer is blocked again when XACK is answered.
        consumer.send(Requests.joined(consumer.acknowledgeRequest(ids), read));
        consumer.receiveAcknowledged(1);
        return elapsedNs;
    }

    private long appendOne() throws IOException {
        final long startNs = System.nanoTime();
        producer.call(APPEND);
        return System.nanoTime() - startNs;
    }

    @Override
    public void close() {
        consumer.close();
        producer.close();
    }
}
