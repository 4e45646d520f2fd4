package io.quorumlog.bench.jobs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A JetStream work-queue stream with three replicas, and a durable pull consumer. */
final class NatsBroker implements Broker {
    private final String program;
    private final ProcessGroup processes;
    private final int firstPort = FreePorts.nextRun(2 * REPLICAS);
    private boolean hasQueue;
    private int leader;

    NatsBroker(final String program, final ProcessGroup processes) throws IOException {
        this.program = program;
        this.processes = processes;
        for (int node = 1; node <= REPLICAS; node++) {
            start(node);
        }
        awaitLeader();
    }

    private int port(final int node) {
        return firstPort + node - 1;
    }

    private void start(final int node) throws IOException {
        final String routes = IntStream.rangeClosed(1, REPLICAS)
                .mapToObj(other -> "nats-route://127.0.0.1:" + port(REPLICAS + other))
                .collect(joining(", "));
        final Path data = processes.directory().resolve("node-" + node);
        final Path settings = Files.writeString(data.resolveSibling(node + ".conf"), """
                server_name: n%s
                listen: 127.0.0.1:%s
                jetstream { store_dir: "%s", sync_interval: always }
                cluster { name: bench, listen: 127.0.0.1:%s, routes: [%s] }
                """.formatted(
                        node, port(node), data, port(REPLICAS + node), routes));
        processes.start(node, new ProcessBuilder(program, "-c", settings.toString()));
    }

    @Override
    public String name() {
        return "NATS";
    }

    @Override
    public String configuration() {
        return "With sync_interval always, jobs are flushed and confirmed. Acknowledgments are not confirmed.";
    }

    @Override
    public boolean supports(final Scenario scenario) {
        return scenario != Scenario.PIPELINED && scenario != Scenario.FOLLOWER;
    }

    @Override
    public int awaitLeader() {
        processes.await("one leader of the NATS stream and its consumer", this::findLeader);
        return leader;
    }

    /** Moves the consumer's leader to the stream's, so that there is one node to connect to and to kill. */
    private boolean findLeader() {
        try (NatsClient client = connect(1, Scenario.ONE)) {
            final JetStreamManagement management = client.connection().jetStreamManagement();
            if (!hasQueue) {
                createQueue(management);
            }
            final String name = leaderOf(management.getStreamInfo(QUEUE).getClusterInfo());
            if (name.equals(leaderOf(management.getConsumerInfo(QUEUE, GROUP).getClusterInfo()))) {
                leader = Integer.parseInt(name.substring(1));
                return true;
            }
            client.connection()
                    .request(
                            "$JS.API.CONSUMER.LEADER.STEPDOWN." + QUEUE + "." + GROUP,
                            ("{\"placement\":{\"preferred\":\"" + name + "\"}}").getBytes(US_ASCII),
                            Duration.ofSeconds(2));
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException | JetStreamApiException notReady) {
            return false;
        }
    }

    private static String leaderOf(final @Nullable ClusterInfo cluster) throws IOException {
        if (cluster == null
                || cluster.getLeader() == null
                || cluster.getReplicas() == null
                || !cluster.getReplicas().stream().allMatch(Replica::isCurrent)) {
            throw new IOException("the replicas are not up to date");
        }
        return cluster.getLeader();
    }

    private void createQueue(final JetStreamManagement management) throws IOException, JetStreamApiException {
        management.addStream(StreamConfiguration.builder()
                .name(QUEUE)
                .subjects(QUEUE)
                .storageType(StorageType.File)
                .replicas(REPLICAS)
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .build());
        management.addOrUpdateConsumer(
                QUEUE,
                ConsumerConfiguration.builder()
                        .durable(GROUP)
                        .ackPolicy(AckPolicy.Explicit)
                        .ackWait(REDELIVER_MS)
                        .maxDeliver(MAX_DELIVERIES)
                        .build());
        hasQueue = true;
    }

    @Override
    public NatsClient connect(final int node, final Scenario scenario) throws IOException {
        return new NatsClient(port(node), scenario);
    }

    @Override
    public long unfinished(final int node) throws IOException {
        try (NatsClient client = connect(node, Scenario.ONE)) {
            final ConsumerInfo consumer =
                    client.connection().jetStreamManagement().getConsumerInfo(QUEUE, GROUP);
            return consumer.getNumPending() + consumer.getNumAckPending();
        } catch (JetStreamApiException e) {
            throw new IOException(e);
        }
    }

    @Override
    public ProcessHandle process(final int node) {
        return processes.get(node).handle();
    }

    @Override
    public void restart(final int node) throws IOException {
        processes.get(node).awaitExit();
        start(node);
    }
}
