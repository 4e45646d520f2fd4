package io.quorumlog.bench;

import static io.quorumlog.bench.ComparedCluster.forAllNodes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Three etcd members. The log is the revisions of one key, which cost less than a new key for each entry. */
@NullMarked
final class ComparedEtcd implements ComparedCluster {
    private static final String NAME = "etcd";
    private static final ByteSequence KEY = ByteSequence.from("log", StandardCharsets.US_ASCII);
    private static final int STATUS_TIMEOUT_S = 5;

    /** The default quota of 2 GiB could end a long run. Pre-vote is the default from version 3.5 on. */
    private static final List<String> FLAGS = List.of("--quota-backend-bytes=8589934592", "--pre-vote=true");

    private static final List<String> TIMEOUTS =
            List.of("--election-timeout=" + ELECTION_TIMEOUT_MS, "--heartbeat-interval=" + ELECTION_TIMEOUT_MS / 10);

    private final int firstPort = FreePorts.nextRun(2 * NODES);
    private final boolean shortTimeouts;
    private final ProcessGroup processes;
    private final io.etcd.jetcd.Client statusClient = newClient(clientUrl(1));

    ComparedEtcd(final String program, final boolean shortTimeouts) throws IOException {
        this.shortTimeouts = shortTimeouts;
        processes = new ProcessGroup(NAME);
        try {
            IntStream.rangeClosed(1, NODES).forEach(id -> start(program, id));
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Describes the configuration, and fails if the program is not installed. */
    static String configuration(final String program) throws IOException {
        final String advice = "install the package etcd-server of Debian or etcd of conda-forge, pass its path with"
                + " --etcd PROGRAM, or skip it with --peers jraft,aeron";
        return """
                %s
                  nodes:    %s; the write-ahead log is always flushed
                  client:   jetcd, connected to the leader; each append is a put of the same key
                  failover: %s (default: 1000 and 100)
                            The client uses all members in turn, which is its default.
                """.formatted(
                        ComparedProgram.version(program, advice).replaceFirst("(?s) Version:(.*?)\n.*", "$1"),
                        String.join(" ", FLAGS),
                        String.join(" ", TIMEOUTS));
    }

    private void start(final String program, final int id) {
        final List<String> command = new ArrayList<>(List.of(
                program,
                "--name=" + id,
                "--data-dir=" + processes.directory().resolve("node-" + id),
                "--listen-client-urls=" + clientUrl(id),
                "--advertise-client-urls=" + clientUrl(id),
                "--listen-peer-urls=" + peerUrl(id),
                "--initial-advertise-peer-urls=" + peerUrl(id),
                "--initial-cluster=" + forAllNodes(",", member -> member + "=" + peerUrl(member)),
                "--logger=zap",
                "--log-level=error"));
        command.addAll(FLAGS);
        if (shortTimeouts) {
            command.addAll(TIMEOUTS);
        }
        final ProcessBuilder builder = new ProcessBuilder(command);
        // etcd also takes every flag from the environment.
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        processes.start(id, builder);
    }

    @Override
    public List<String> logs() {
        return List.of(NAME);
    }

    @Override
    public int awaitLeader(final String log) {
        final int[] leader = new int[1];
        processes.await("a leader of etcd that all members follow", () -> {
            leader[0] = agreedLeader();
            return leader[0] > 0;
        });
        return leader[0];
    }

    /** Returns 0 until all members name the same leader. */
    private int agreedLeader() {
        final List<StatusResponse> views;
        try {
            views = IntStream.rangeClosed(1, NODES).mapToObj(this::status).toList();
        } catch (final CompletionException noAnswer) {
            return 0;
        }
        for (int id = 1; id <= NODES; id++) {
            final long member = views.get(id - 1).getHeader().getMemberId();
            if (views.stream().allMatch(view -> view.getLeader() == member)) {
                return id;
            }
        }
        return 0;
    }

    private StatusResponse status(final int id) {
        return statusClient
                .getMaintenanceClient()
                .statusMember(clientUrl(id))
                .orTimeout(STATUS_TIMEOUT_S, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public Client connect(final String log) {
        final io.etcd.jetcd.Client client = shortTimeouts
                ? newClient(IntStream.rangeClosed(1, NODES)
                        .mapToObj(this::clientUrl)
                        .toArray(String[]::new))
                : newClient(clientUrl(awaitLeader(log)));
        final KV store = client.getKVClient();
        return new Client() {
            @Override
            public CompletableFuture<?> append(final byte[] payload) {
                return store.put(KEY, ByteSequence.from(payload));
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    /** A request fails if no member listens. Otherwise it would wait for gRPC's reconnect delay of a second. */
    private static io.etcd.jetcd.Client newClient(final String... urls) {
        return io.etcd.jetcd.Client.builder()
                .endpoints(urls)
                .waitForReady(false)
                .build();
    }

    @Override
    public ProcessHandle process(final int id) {
        return processes.get(id).handle();
    }

    @Override
    public void close() {
        try (processes) {
            statusClient.close();
        }
    }

    private String clientUrl(final int id) {
        return "http://127.0.0.1:" + (firstPort + id - 1);
    }

    private String peerUrl(final int id) {
        return clientUrl(NODES + id);
    }
}
