package io.quorumlog.bench;

import static io.quorumlog.bench.ComparedCluster.forAllNodes;

import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.NullMarked;

/** Three Kafka nodes with two topics, of which one flushes. They share the brokers, and so the JVMs' warm-up. */
@NullMarked
final class ComparedKafka implements ComparedCluster {
    private static final String FLUSHING = "Kafka, flushing";
    private static final String NOT_FLUSHING = "Kafka, not flushing";
    private static final Map<String, String> TOPICS = Map.of(FLUSHING, "flushing", NOT_FLUSHING, "not-flushing");

    private static final String MIN_IN_SYNC = "min.insync.replicas=2";
    private static final String FLUSH = "flush.messages=1";

    /** A batch holds all appends in flight, and the producer does not wait for it to fill. */
    private static final List<String> PRODUCER =
            List.of("acks=all", "enable.idempotence=true", "linger.ms=0", "batch.size=262144");

    /** A controller holds an idle follower's fetch for 500 ms, so the fetch timeout cannot be much shorter. */
    private static final List<String> NODE_TIMEOUTS = List.of(
            "broker.heartbeat.interval.ms=100",
            "broker.session.timeout.ms=600",
            "controller.quorum.fetch.timeout.ms=600",
            "controller.quorum.election.timeout.ms=300",
            "controller.quorum.election.backoff.max.ms=300");

    private static final List<String> PRODUCER_TIMEOUTS = List.of(
            "retry.backoff.ms=10", "retry.backoff.max.ms=50", "reconnect.backoff.ms=10", "reconnect.backoff.max.ms=50");

    private final boolean shortTimeouts;
    private final int firstPort = FreePorts.nextRun(2 * NODES);
    private final String bootstrapServers = "bootstrap.servers=" + forAllNodes(",", this::brokerAddress);
    private final Admin admin;
    private final ProcessGroup processes;

    ComparedKafka(final boolean shortTimeouts) throws IOException {
        this.shortTimeouts = shortTimeouts;
        processes = new ProcessGroup("kafka");
        try {
            formatStorage();
            IntStream.rangeClosed(1, NODES).forEach(this::start);
            admin = Admin.create(new HashMap<>(parse(List.of(bootstrapServers, "default.api.timeout.ms=30000"))));
        } catch (final IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
        try {
            createTopics();
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    static String configuration() {
        return """
                Kafka %s
                  nodes:    combined brokers and controllers, %s
                  topics:   1 partition, 3 replicas, %s; "flushing" adds %s
                  client:   KafkaProducer, %s
                  failover: %s
                            %s
                            By default, the session timeout is 9 s. The pause is measured only on the flushing topic.
                """.formatted(
                        AppInfoParser.getVersion(),
                        ComparedProgram.HEAP,
                        MIN_IN_SYNC,
                        FLUSH,
                        String.join(" ", PRODUCER),
                        String.join(" ", NODE_TIMEOUTS),
                        String.join(" ", PRODUCER_TIMEOUTS));
    }

    private void formatStorage() throws IOException {
        final String clusterId = "--cluster-id=" + Uuid.randomUuid();
        for (int id = 1; id <= NODES; id++) {
            Files.write(settingsFile(id), settings(id));
            processes.start(id, java("kafka.tools.StorageTool", "format", clusterId, "--config=" + settingsFile(id)));
        }
        for (int id = 1; id <= NODES; id++) {
            if (processes.get(id).awaitExit() != 0) {
                throw new IOException("Kafka could not format its storage:\n"
                        + processes.get(id).output());
            }
        }
    }

    private List<String> settings(final int id) {
        final List<String> settings = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters=" + forAllNodes(",", voter -> voter + "@" + controllerAddress(voter)),
                "listeners=PLAINTEXT://" + brokerAddress(id) + ",CONTROLLER://" + controllerAddress(id),
                "controller.listener.names=CONTROLLER",
                "auto.create.topics.enable=false",
                // Relative to the working directory, whose path would need escaping here.
                "log.dirs=node-" + id));
        if (shortTimeouts) {
            settings.addAll(NODE_TIMEOUTS);
        }
        return settings;
    }

    private void start(final int id) {
        processes.start(id, java("kafka.Kafka", settingsFile(id).toString()));
    }

    private ProcessBuilder java(final String... arguments) {
        return ComparedProgram.java(processes.directory(), arguments);
    }

    private void createTopics() {
        processes.await(
                "three Kafka brokers",
                () -> answer(admin.describeCluster().nodes())
                        .filter(nodes -> nodes.size() == NODES)
                        .isPresent());
        admin.createTopics(List.of(topic(FLUSHING, MIN_IN_SYNC, FLUSH), topic(NOT_FLUSHING, MIN_IN_SYNC)))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    /** Names the replicas, because a broker that has just missed a heartbeat would not be chosen. */
    private static NewTopic topic(final String log, final String... settings) {
        return new NewTopic(TOPICS.get(log), Map.of(0, List.of(1, 2, 3))).configs(parse(List.of(settings)));
    }

    @Override
    public List<String> logs() {
        return List.of(FLUSHING, NOT_FLUSHING);
    }

    @Override
    public int awaitLeader(final String log) {
        final int[] leader = new int[1];
        processes.await("a Kafka leader with all replicas in sync", () -> {
            leader[0] = partition(TOPICS.get(log))
                    .filter(partition -> partition.isr().size() == NODES)
                    .map(TopicPartitionInfo::leader)
                    .map(node -> node.id())
                    .orElse(0);
            return leader[0] > 0;
        });
        return leader[0];
    }

    private Optional<TopicPartitionInfo> partition(final String topic) {
        return answer(admin.describeTopics(List.of(topic)).allTopicNames())
                .map(topics -> topics.get(topic).partitions().get(0));
    }

    private static <T> Optional<T> answer(final KafkaFuture<T> request) {
        try {
            return Optional.of(request.toCompletionStage().toCompletableFuture().join());
        } catch (final CompletionException notReady) {
            return Optional.empty();
        }
    }

    @Override
    public Client connect(final String log) {
        final Map<String, Object> settings = new HashMap<>(parse(PRODUCER));
        settings.putAll(parse(List.of(bootstrapServers)));
        if (shortTimeouts) {
            settings.putAll(parse(PRODUCER_TIMEOUTS));
        }
        final String topic = TOPICS.get(log);
        final KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        return new Client() {
            @Override
            @SuppressWarnings("FutureReturnValueIgnored") // The callback reports the result.
            public CompletableFuture<?> append(final byte[] payload) {
                final CompletableFuture<Void> acknowledged = new CompletableFuture<>();
                producer.send(new ProducerRecord<>(topic, 0, null, payload), (metadata, error) -> {
                    if (error == null) {
                        acknowledged.complete(null);
                    } else {
                        acknowledged.completeExceptionally(error);
                    }
                });
                return acknowledged;
            }

            @Override
            public void close() {
                producer.close(Duration.ZERO);
            }
        };
    }

    @Override
    public ProcessHandle process(final int id) {
        return processes.get(id).handle();
    }

    @Override
    public void close() {
        try (processes) {
            admin.close(Duration.ZERO);
        }
    }

    private Path settingsFile(final int id) {
        return processes.directory().resolve("node-" + id + ".properties");
    }

    private String brokerAddress(final int id) {
        return "127.0.0.1:" + (firstPort + id - 1);
    }

    private String controllerAddress(final int id) {
        return brokerAddress(NODES + id);
    }

    private static Map<String, String> parse(final List<String> settings) {
        return settings.stream()
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
