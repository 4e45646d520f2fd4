package io.quorumlog.bench;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A Redis primary and two replicas (ids 1 to 3), and three Sentinels (ids 4 to 6). */
@NullMarked
final class ComparedRedis implements ComparedCluster {
    /** The name of the stream, and the Sentinels' name for the primary. */
    static final String LOG = "log";

    private static final String NAME = "Redis";
    private static final int DOWN_AFTER_MS = 300;
    /** Also sets how soon the Sentinels retry after a split vote. */
    private static final int FAILOVER_TIMEOUT_MS = 2000;

    private final String program;
    private final int firstPort = FreePorts.nextRun(2 * NODES);
    private final ProcessGroup processes;

    ComparedRedis(final String program, final boolean shortTimeouts) throws IOException {
        this.program = program;
        processes = new ProcessGroup("redis");
        try {
            for (int id = 1; id <= NODES; id++) {
                startServer(id);
            }
            // A Sentinel asks for the replicas when it starts, and then only every ten seconds.
            processes.await("two Redis replicas", () -> hasAllReplicas(1));
            for (int id = NODES + 1; id <= 2 * NODES; id++) {
                startSentinel(id, shortTimeouts);
            }
            awaitLeader(NAME);
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Describes the configuration, and fails if the program is not installed. */
    static String configuration(final String program) throws IOException {
        return """
                %s
                  nodes:    a primary and two replicas, appendfsync always, no snapshots or AOF rewrites
                  client:   Lettuce, pipelined XADD with one WAIT 1 per batch; WAIT confirms a replica's receipt, not its flush
                  failover: three Sentinels, down-after-milliseconds %d (default: 30 s), failover-timeout %d; reconnect every %d ms
                            Unlike a Raft election, a Sentinel failover can lose acknowledged entries.
                  memory:   without the Sentinels; includes the entries of one round, because the stream is in memory
                """.formatted(version(program), DOWN_AFTER_MS, FAILOVER_TIMEOUT_MS, RedisAppender.RECONNECT_MS);
    }

    private static String version(final String program) throws IOException {
        final String advice = "install Redis, pass its path with --redis PROGRAM, or skip it with --redis none";
        return ComparedProgram.version(program, advice).replaceFirst("(?s) sha=.*", "");
    }

    private void startServer(final int id) throws IOException {
        final String role = id == 1 ? "" : "replicaof 127.0.0.1 " + port(1) + "\n";
        start(id, RedisContender.settings(address(id)) + "repl-diskless-sync-delay 0\n" + role);
    }

    private void startSentinel(final int id, final boolean shortTimeouts) throws IOException {
        String settings = "bind 127.0.0.1\nport " + port(id) + "\n";
        settings += "sentinel monitor " + LOG + " 127.0.0.1 " + port(1) + " 2\n";
        if (shortTimeouts) {
            settings += "sentinel down-after-milliseconds " + LOG + " " + DOWN_AFTER_MS + "\n";
            settings += "sentinel failover-timeout " + LOG + " " + FAILOVER_TIMEOUT_MS + "\n";
        }
        start(id, settings, "--sentinel");
    }

    private void start(final int id, final String settings, final String... options) throws IOException {
        final Path directory = Files.createDirectories(processes.directory().resolve("node-" + id));
        final Path file = Files.writeString(directory.resolve("redis.conf"), settings);
        final List<String> command = new ArrayList<>(List.of(program, file.toString(), "--dir", directory.toString()));
        command.addAll(List.of(options));
        processes.start(id, new ProcessBuilder(command));
    }

    @Override
    public List<String> logs() {
        return List.of(NAME);
    }

    @Override
    public int awaitLeader(final String log) {
        final int[] primary = new int[1];
        processes.await("a Redis primary on which all Sentinels agree", () -> {
            primary[0] = agreedPrimary();
            return primary[0] > 0 && hasAllReplicas(primary[0]);
        });
        return primary[0];
    }

    /** Returns 0 until all Sentinels name the same primary, and know its replicas and each other. */
    private int agreedPrimary() {
        final List<String> views = sentinels().stream().map(ComparedRedis::info).toList();
        for (int id = 1; id <= NODES; id++) {
            final String view = "status=ok,address=127.0.0.1:" + port(id) + ",slaves=2,sentinels=3";
            if (views.stream().allMatch(info -> info.contains(view))) {
                return id;
            }
        }
        return 0;
    }

    private boolean hasAllReplicas(final int primary) {
        return info(address(primary))
                        .lines()
                        .filter(line -> line.contains(",state=online,"))
                        .count()
                == NODES - 1;
    }

    private static String info(final InetSocketAddress address) {
        try (NodeQuery query = new NodeQuery(address)) {
            query.send("INFO");
            return query.receive() instanceof Reply.Bulk text ? text.text() : "";
        } catch (final IOException noAnswer) {
            return "";
        }
    }

    @Override
    public Client connect(final String log) {
        return new RedisAppender(sentinels());
    }

    @Override
    public void freeMemory() throws IOException {
        try (NodeQuery query = new NodeQuery(address(awaitLeader(NAME)))) {
            query.send("DEL " + LOG);
            query.receive();
        }
    }

    @Override
    public ProcessHandle process(final int id) {
        return processes.get(id).handle();
    }

    @Override
    public void close() {
        processes.close();
    }

    private List<InetSocketAddress> sentinels() {
        return IntStream.rangeClosed(NODES + 1, 2 * NODES)
                .mapToObj(this::address)
                .toList();
    }

    private InetSocketAddress address(final int id) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port(id));
    }

    private int port(final int id) {
        return firstPort + id - 1;
    }
}
