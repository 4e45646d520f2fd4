package io.quorumlog.bench.jobs;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PullSubscribeOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A producer or worker of JetStream. The library reports a closed connection with an {@link IllegalStateException}. */
final class NatsClient implements Broker.Client {
    private final Connection connection;
    private final JetStream stream;
    private final int jobsPerRead;
    private @Nullable JetStreamSubscription subscription;
    private List<Message> taken = List.of();

    NatsClient(final int port, final Scenario scenario) throws IOException {
        jobsPerRead = scenario.jobsPerRead();
        try {
            connection = Nats.connect(new Options.Builder()
                    .server("nats://127.0.0.1:" + port)
                    .noReconnect()
                    .errorListener(new ErrorListener() {})
                    .build());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        // A job that is sent during an election gets no reply, and a long timeout would add to the pause.
        final Duration timeout = Duration.ofMillis(scenario.killsLeader() ? Broker.BLOCK_MS : Broker.REDELIVER_MS);
        stream = connection.jetStream(
                JetStreamOptions.builder().requestTimeout(timeout).build());
    }

    Connection connection() {
        return connection;
    }

    @Override
    public void send(final byte[] job) throws IOException {
        try {
            stream.publish(Broker.QUEUE, job);
        } catch (JetStreamApiException | IllegalStateException e) {
            throw new IOException(e);
        }
    }

    @Override
    public List<byte[]> take() throws IOException {
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            throw new IOException("the connection is closed");
        }
        try {
            if (subscription == null) {
                subscription = stream.subscribe(null, PullSubscribeOptions.fastBind(Broker.QUEUE, Broker.GROUP));
            }
            taken = subscription.fetch(jobsPerRead, Broker.BLOCK_MS);
            return taken.stream().map(Message::getData).toList();
        } catch (JetStreamApiException | IllegalStateException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void acknowledge() throws IOException {
        try {
            taken.forEach(Message::ack);
        } catch (IllegalStateException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
