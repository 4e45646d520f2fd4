package io.quorumlog.bench.jobs;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A producer with publisher confirms, or a worker whose prefetch is the number of jobs that it takes at a time. */
final class RabbitClient implements Broker.Client {
    private static final int TIMEOUT_MS = 10_000;
    /** Wakes a worker whose connection has ended. */
    private static final Delivery CLOSED = new Delivery(null, null, null);

    private final Connection connection;
    private final Channel channel;
    private final int prefetch;
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private boolean isConsuming;
    private long lastTag;

    RabbitClient(final int port, final Scenario scenario) throws IOException {
        prefetch = scenario.jobsPerRead();
        final ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false); // It would wait five seconds.
        try {
            connection = factory.newConnection();
            channel = connection.createChannel();
            channel.addShutdownListener(cause -> deliveries.add(CLOSED));
            channel.confirmSelect();
        } catch (TimeoutException | ShutdownSignalException e) {
            throw new IOException(e);
        }
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void send(final byte[] job) throws IOException, InterruptedException {
        try {
            channel.basicPublish("", Broker.QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, job);
            channel.waitForConfirmsOrDie(TIMEOUT_MS);
        } catch (TimeoutException | ShutdownSignalException e) {
            throw new IOException(e);
        }
    }

    @Override
    public List<byte[]> take() throws IOException, InterruptedException {
        if (!isConsuming) {
            channel.basicQos(prefetch);
            channel.basicConsume(Broker.QUEUE, false, (tag, job) -> deliveries.add(job), tag -> {});
            isConsuming = true;
        }
        final List<byte[]> jobs = new ArrayList<>();
        while (jobs.size() < prefetch) {
            final Delivery job = deliveries.poll(Broker.BLOCK_MS, TimeUnit.MILLISECONDS);
            if (!channel.isOpen()) {
                throw new IOException(channel.getCloseReason());
            }
            if (job == null) {
                break;
            }
            lastTag = job.getEnvelope().getDeliveryTag();
            jobs.add(job.getBody());
        }
        return jobs;
    }

    @Override
    public void acknowledge() throws IOException {
        try {
            channel.basicAck(lastTag, prefetch > 1);
        } catch (ShutdownSignalException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        connection.abort(TIMEOUT_MS);
    }
}
