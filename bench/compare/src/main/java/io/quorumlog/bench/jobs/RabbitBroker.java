package io.quorumlog.bench.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.processes.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A quorum queue with three replicas, a delivery limit and dead letters. The cluster has an epmd of its own. */
final class RabbitBroker implements Broker {
    private static final Pattern MEMBER = Pattern.compile("r(\\d)@localhost.*?(leader|follower)");
    private static final int EPMD = 0;

    private final Path program;
    private final ProcessGroup processes;
    private final Path directory;
    /** The port of epmd, followed by those for AMQP and those between the nodes. */
    private final int firstPort = FreePorts.nextRun(1 + 2 * REPLICAS);

    /** 0 if it is unknown. Asking for it takes seconds, so it is kept until a node restarts. */
    private int leader;

    RabbitBroker(final String program, final ProcessGroup processes) throws IOException {
        this.program = Path.of(program);
        this.processes = processes;
        directory = processes.directory();
        Files.writeString(directory.resolve("plugins"), "[].");
        Files.setPosixFilePermissions(
                Files.writeString(
                        directory.resolve(".erlang.cookie"), UUID.randomUUID().toString()),
                PosixFilePermissions.fromString("r--------"));
        processes.start(EPMD, command(1, "epmd"));
        for (int node = 1; node <= REPLICAS; node++) {
            start(node);
        }
        awaitLeader();
    }

    private void start(final int node) throws IOException {
        final String members = IntStream.rangeClosed(1, REPLICAS)
                .mapToObj(other -> "cluster_formation.classic_config.nodes." + other + " = r" + other + "@localhost\n")
                .collect(joining());
        Files.writeString(directory.resolve(node + ".conf"), """
                listeners.tcp.default = 127.0.0.1:%s
                distribution.listener.interface = 127.0.0.1
                log.console.level = warning
                cluster_formation.peer_discovery_backend = classic_config
                %s""".formatted(firstPort + node, members));
        processes.start(node, command(node, program.toString()));
    }

    /** A program of the RabbitMQ or Erlang installation, from the server's directory or the PATH. */
    private ProcessBuilder command(final int node, final String... words) {
        final List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(List.of(words));
        final ProcessBuilder builder = new ProcessBuilder(command);
        final Map<String, String> environment = builder.environment();
        if (program.getParent() != null) {
            environment.put(
                    "PATH", program.toAbsolutePath().getParent() + File.pathSeparator + environment.get("PATH"));
        }
        environment.put("HOME", directory.toString());
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", Integer.toString(firstPort));
        environment.put("ERL_FLAGS", "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}");
        environment.put("RABBITMQ_NODENAME", "r" + node + "@localhost");
        environment.put("RABBITMQ_DIST_PORT", Integer.toString(firstPort + REPLICAS + node));
        environment.put(
                "RABBITMQ_CONFIG_FILE", directory.resolve(node + ".conf").toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE", directory.resolve("plugins").toString());
        environment.put("RABBITMQ_MNESIA_BASE", directory.resolve("data").toString());
        environment.put("RABBITMQ_LOG_BASE", directory.toString());
        environment.put("RABBITMQ_LOGS", "-");
        // The start script then becomes the server, so a kill reaches that.
        environment.put("RUNNING_UNDER_SYSTEMD", "true");
        // Busy waiting would take CPU time from the other nodes.
        environment.put("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "+sbwt none +sbwtdcpu none +sbwtdio none");
        return builder;
    }

    @Override
    public String name() {
        return "RabbitMQ";
    }

    @Override
    public String configuration() {
        return "A majority flushes each job before it is confirmed. Acknowledgments are not confirmed.";
    }

    @Override
    public boolean supports(final Scenario scenario) {
        return scenario != Scenario.PIPELINED && scenario != Scenario.FOLLOWER;
    }

    @Override
    public int awaitLeader() {
        processes.await("a RabbitMQ queue with all its replicas", () -> leader != 0 || findLeader());
        return leader;
    }

    private boolean findLeader() {
        try {
            for (int node = 1; node <= REPLICAS; node++) {
                connect(node, Scenario.ONE).close();
            }
            declareQueues();
            final Process status = command(1, "rabbitmq-queues", "quorum_status", QUEUE)
                    .redirectErrorStream(true)
                    .start();
            final List<MatchResult> members = MEMBER.matcher(
                            new String(status.getInputStream().readAllBytes(), UTF_8))
                    .results()
                    .toList();
            for (final MatchResult member : members) {
                if (members.size() == REPLICAS && member.group(2).equals("leader")) {
                    leader = Integer.parseInt(member.group(1));
                }
            }
            return leader != 0;
        } catch (IOException notReady) {
            return false;
        }
    }

    private void declareQueues() throws IOException {
        try (RabbitClient client = connect(1, Scenario.ONE)) {
            final Map<String, Object> settings = Map.ofEntries(
                    Map.entry("x-queue-type", "quorum"),
                    Map.entry("x-delivery-limit", MAX_DELIVERIES),
                    Map.entry("x-dead-letter-exchange", ""),
                    Map.entry("x-dead-letter-routing-key", "dead"));
            client.channel().queueDeclare("dead", true, false, false, Map.of("x-queue-type", "quorum"));
            client.channel().queueDeclare(QUEUE, true, false, false, settings);
        }
    }

    @Override
    public RabbitClient connect(final int node, final Scenario scenario) throws IOException {
        return new RabbitClient(firstPort + node, scenario);
    }

    /** It counts a delivered job only after its worker has disconnected without acknowledging it. */
    @Override
    public long unfinished(final int node) throws IOException {
        try (RabbitClient client = connect(node, Scenario.ONE)) {
            return client.channel().messageCount(QUEUE);
        }
    }

    @Override
    public ProcessHandle process(final int node) {
        return processes.get(node).handle();
    }

    @Override
    public void restart(final int node) throws IOException {
        leader = 0;
        processes.get(node).awaitExit();
        start(node);
    }
}
