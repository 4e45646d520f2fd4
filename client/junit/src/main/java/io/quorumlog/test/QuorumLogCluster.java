package io.quorumlog.test;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.Leader;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a cluster of one or three nodes for your application's tests. Each node is a separate
 * process on free ports.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final QuorumLogCluster cluster = QuorumLogCluster.ofThree();
 *
 * @Test
 * void orderOutlivesTheLeader() {
 *     try (QuorumLogClient log = cluster.connect()) {
 *         final long index = log.append("order 17".getBytes(UTF_8));
 *         cluster.killLeader();
 *         assertEquals(1, log.read(index, 1).size());
 *     }
 * }
 * }</pre>
 *
 * <p>In a static field, all tests of the class share the cluster and its log. In an instance field, each test gets a
 * new cluster with an empty log. Nodes that a test has killed are restarted before the next test. Without JUnit, call
 * {@link #start} and {@link #close} yourself. To empty a shared cluster's streams between tests, including those of
 * state machines and elections, send {@code FLUSHALL FORCE}.
 *
 * <p>Spring tests that inherit a static field also share the cluster across classes, as with {@link #keepRunning},
 * unless they have {@code @DirtiesContext}.
 */
public final class QuorumLogCluster
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long PAUSE_NS = 20_000_000;
    private static final int OUTPUT_LINES = 40;
    private static final int SHUTDOWN_WAIT_SECONDS = 10;

    private final int size;
    private final Map<String, String> settings = new LinkedHashMap<>(Map.of("warm-up", "off", "tls-peers", "off"));
    private final List<String> users = new ArrayList<>(); // lines of the nodes' file
    private String user; // the first of them; null: the nodes serve everybody
    private String password;
    private boolean speaksTls;
    private Path certificate; // null: not started, or plain
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private NodeFiles files;
    private final Set<Integer> killed = new HashSet<>();
    private final Thread endWithTheTests = new Thread(this::endAtShutdown);
    private int firstPort;
    private int testClasses;
    private boolean keepsRunning;
    private volatile CountDownLatch applicationsClosed = new CountDownLatch(0);

    private QuorumLogCluster(final int size) {
        this.size = size;
    }

    /** Creates a single-node cluster, the fastest choice for testing what an application appends and reads. */
    public static QuorumLogCluster ofOne() {
        return new QuorumLogCluster(1);
    }

    /** Creates a three-node cluster, which tolerates the failure of one node. */
    public static QuorumLogCluster ofThree() {
        return new QuorumLogCluster(3);
    }

    /** Configures a setting on all nodes by its flag name: {@code setting("max-entry-bytes", 4_000_000)}. */
    public QuorumLogCluster setting(final String name, final Object value) {
        settings.put(name, value.toString());
        return this;
    }

    /** Keeps the cluster of a static field and its data until the JVM exits, so that several test classes can share it. */
    public QuorumLogCluster keepRunning() {
        keepsRunning = true;
        return this;
    }

    /**
     * Adds a user and enables authentication. {@link #connect} authenticates as the first user that was added.
     *
     * @param rank the user's role: {@code read}, {@code append} or {@code admin}
     */
    public QuorumLogCluster user(final String name, final String rank, final String password) {
        users.add(name + " " + rank + " " + sha256(password));
        if (user == null) {
            this.user = name;
            this.password = password;
        }
        return this;
    }

    /**
     * Requires TLS for client connections. {@link #connect} uses it automatically; other clients must trust
     * {@link #certificate}.
     */
    public QuorumLogCluster tls() {
        speaksTls = true;
        return this;
    }

    /**
     * Returns the PEM certificate that clients must trust, for example with {@code tlsCa}. It is available once the
     * cluster has started with {@link #tls}.
     */
    public synchronized Path certificate() {
        if (certificate == null) {
            throw new IllegalStateException("no certificate yet: call tls() and start the cluster first");
        }
        return certificate;
    }

    private static String sha256(final String text) {
        try {
            final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts every node that is not running, and waits for a leader that can commit. */
    public synchronized void start() {
        if (files == null) {
            files = NodeFiles.make();
            Runtime.getRuntime().addShutdownHook(endWithTheTests);
            firstPort = FreePorts.nextRun(2 * size);
            if (!users.isEmpty()) {
                setting("users", files.write("users", users));
            }
            if (speaksTls) {
                final NodeCertificate made = files.certificate();
                certificate = made.cert();
                setting("tls-cert", made.cert()).setting("tls-key", made.key()).setting("tls-clients", "only");
            }
        }
        IntStream.rangeClosed(1, size).filter(id -> !runs(id)).forEach(this::launch);
        leader();
    }

    /** Restarts a killed node with its existing data, without waiting for it to be ready. */
    public synchronized void start(final int id) {
        if (!runs(checked(id))) {
            launch(id);
        }
    }

    private boolean runs(final int id) {
        return nodes.containsKey(id) && nodes.get(id).isAlive();
    }

    private void launch(final int id) {
        killed.remove(id);
        final Path output = files.output(id);
        nodes.put(id, NodeProcess.start(output, files.node(id, members(), settings)));
    }

    /** Returns the addresses of all nodes, in the format of {@link QuorumLogClient#connect}. */
    public String servers() {
        return IntStream.rangeClosed(1, size)
                .mapToObj(id -> "127.0.0.1:" + clientPort(id))
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the URI of a running node, for Jedis, Lettuce or Spring. It has the first user's credentials, and the scheme
     * {@code rediss} with {@link #tls}. If there is a follower, it names that, so the URI survives {@link #killLeader}.
     */
    public synchronized URI redisUri() {
        final int leader = leader();
        final int id = nodes.keySet().stream()
                .filter(other -> other != leader && runs(other))
                .findFirst()
                .orElse(leader);
        final String login = user == null ? "" : encoded(user) + ":" + encoded(password) + "@";
        return URI.create((speaksTls ? "rediss" : "redis") + "://" + login + "127.0.0.1:" + clientPort(id));
    }

    private static String encoded(final String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns a node's client port. */
    public int clientPort(final int id) {
        return firstPort + size + checked(id) - 1;
    }

    private String members() {
        return IntStream.rangeClosed(1, size)
                .mapToObj(id -> id + "=127.0.0.1:" + (firstPort + id - 1) + ":" + clientPort(id))
                .collect(Collectors.joining(","));
    }

    private int checked(final int id) {
        if (id < 1 || id > size) {
            throw new IllegalArgumentException("node " + id + ": must be from 1 to " + size);
        }
        return id;
    }

    /** Creates a client for this cluster. */
    public QuorumLogClient connect() {
        return client().build();
    }

    private QuorumLogClient.Builder client() {
        final QuorumLogClient.Builder client =
                QuorumLogClient.builder().servers(servers()).tlsCa(certificate);
        return user == null ? client : client.user(user, password);
    }

    /** Waits for a leader that can commit, and returns its ID. */
    public int leader() {
        final long deadline = System.nanoTime() + PATIENCE.toNanos();
        try (QuorumLogClient client = client().timeout(Duration.ofSeconds(2)).build()) {
            while (System.nanoTime() - deadline < 0) {
                final int leader = ask(client);
                if (leader != 0) {
                    return leader;
                }
                nodes.forEach(this::checkAlive);
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
        throw new IllegalStateException("no leader within " + PATIENCE.toSeconds() + " s\n" + outputs());
    }

    /** A leader that answers LAST has committed in its term. */
    private int ask(final QuorumLogClient client) {
        try {
            client.last();
            final Optional<Leader> leader = client.leader();
            return leader.filter(found -> runs(found.id())).map(Leader::id).orElse(0);
        } catch (final AccessException e) {
            throw e; // as where a setting names a file of users that this class does not know
        } catch (final QuorumLogException noneYet) {
            return 0;
        }
    }

    /** A node that ended by itself says why; one that was killed is no surprise. */
    private void checkAlive(final int id, final NodeProcess node) {
        if (!node.isAlive() && !killed.contains(id)) {
            throw new IllegalStateException("node " + id + " has exited:\n" + node.outputTail(OUTPUT_LINES));
        }
    }

    /** Kills a node without a graceful shutdown, to simulate a crash. Its acknowledged entries remain on disk. */
    public synchronized void kill(final int id) {
        final NodeProcess node = nodes.get(checked(id));
        if (node != null) {
            killed.add(id);
            node.kill();
        }
    }

    /** Kills the current leader and returns its ID. In a three-node cluster, the other nodes elect a new leader. */
    public int killLeader() {
        final int leader = leader();
        kill(leader);
        return leader;
    }

    /** The last lines that each node has printed. */
    private String outputs() {
        return nodes.entrySet().stream()
                .map(node ->
                        "---- node " + node.getKey() + "\n" + node.getValue().outputTail(OUTPUT_LINES))
                .collect(Collectors.joining("\n"));
    }

    /** Stops all nodes and deletes their data. */
    @Override
    public synchronized void close() {
        if (files != null) {
            Runtime.getRuntime().removeShutdownHook(endWithTheTests);
            end();
        }
    }

    /** No node outlives a test run. Cached applications close first, because their workers would wait for the cluster. */
    private void endAtShutdown() {
        try {
            applicationsClosed.await(SHUTDOWN_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        end();
    }

    private void end() {
        nodes.values().forEach(NodeProcess::close);
        nodes.clear();
        files.close();
        files = null;
    }

    // JUnit calls the first and the last only for a static field, and once more for each nested class.

    @Override
    public void beforeAll(final ExtensionContext context) {
        testClasses++;
        start();
    }

    @Override
    public void beforeEach(final ExtensionContext context) {
        start();
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            System.err.println("Last output of the nodes in " + context.getDisplayName() + ":\n" + outputs());
        }
        if (testClasses == 0) {
            close();
        }
    }

    @Override
    public void afterAll(final ExtensionContext context) {
        testClasses--;
        if (testClasses > 0) {
            return;
        }
        // A cached application needs the cluster whichever classes run in between.
        keepsRunning |= SpringTests.sharesApplication(context.getRequiredTestClass());
        if (keepsRunning) {
            applicationsClosed = SpringTests.applicationsClosed();
        } else {
            close();
        }
    }
}
