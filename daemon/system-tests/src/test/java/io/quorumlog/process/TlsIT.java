package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.tls.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/**
 * Programs that nobody here wrote, and strangers, at the ports of nodes that speak TLS and know their users. All tests share a
 * cluster, whose client port takes plain connections as well.
 */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TlsIT {
    private static final String PASSWORD = "password-of-app";
    private static final String NOAUTH = "NOAUTH Authentication required.";
    private static final List<String> REDIS_CLI = List.of("redis-cli");
    private static final int STALLED = 1_000;
    /** More than the heap has room for. */
    private static final int SILENT = 3_500;

    private static final int STUCK = 1_000;

    private static final int FIRST_HTTP_PORT = FreePorts.nextRun(3);

    /** The tests themselves come by plain TCP, as somebody who may do all. */
    private static final ProcessCluster CLUSTER = new ProcessCluster(3) {
        @Override
        public List<String> arguments(final int id) {
            final List<String> arguments = super.arguments(id);
            arguments.addAll(List.of("--http", Integer.toString(FIRST_HTTP_PORT + id - 1)));
            return arguments;
        }

        @Override
        public RespClient client(final int id) {
            final RespClient client = super.client(id);
            assertEquals("OK", client.call("AUTH", "test", "password-of-test"));
            return client;
        }
    };

    private static TestCertificates certificates;
    private static TestCertificates.Pair user;

    private int leader;

    @BeforeAll
    static void startCluster() throws IOException {
        CLUSTER.open();
        certificates = TestCertificates.in(CLUSTER.directory().resolve("certificates"));
        user = certificates.user("ops");
        final TestCertificates.Pair node = certificates.local("node");
        final Path users = CLUSTER.directory().resolve("users");
        Files.write(
                users,
                List.of(
                        "test admin " + hash("password-of-test"),
                        "app append " + hash(PASSWORD),
                        "ops append certificate"));
        CLUSTER.withProductionFlags()
                .setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-ca", certificates.ca())
                .setting("tls-clients", "both")
                .setting("tls-peers", "only")
                .setting("users", users)
                .startAll();
    }

    private static String hash(final String password) {
        return Users.hash(password.getBytes(StandardCharsets.UTF_8));
    }

    @AfterAll
    static void endCluster() throws IOException {
        CLUSTER.close();
    }

    @BeforeEach
    void findLeader() {
        leader = CLUSTER.awaitLeader();
    }

    private String port() {
        return Integer.toString(CLUSTER.clientPort(leader));
    }

    private static void awaitLine(final int id, final String text) {
        untilTrue(
                "node " + id + " to log: " + text,
                () -> CLUSTER.node(id).output().contains(text));
    }

    // Tools.

    /** Runs a tool of Redis by TLS. */
    private String byTls(final List<String> tool, final List<String> identity, final String... words) {
        final List<String> command = new ArrayList<>(tool);
        Collections.addAll(command, "--tls", "--version");
        assumeTrue(Commands.run(command.toArray(String[]::new)) == 0, tool + " with TLS is not installed");
        command.remove(command.size() - 1);
        command.addAll(List.of("-p", port(), "--cacert", certificates.ca().toString()));
        command.addAll(identity);
        Collections.addAll(command, words);
        return Commands.output(command.toArray(String[]::new));
    }

    private static List<String> as(final TestCertificates.Pair pair) {
        return List.of("--cert", pair.cert().toString(), "--key", pair.key().toString());
    }

    @Test
    void redisCliIsKnownByPasswordOrCertificate() {
        final List<String> withPassword = List.of("env", "REDISCLI_AUTH=" + PASSWORD, "redis-cli");

        assertTrue(byTls(withPassword, List.of("--user", "app"), "APPEND", "a").matches("\\d+"));
        assertTrue(byTls(REDIS_CLI, as(user), "APPEND", "a").matches("\\d+"));
        assertEquals(NOAUTH, byTls(REDIS_CLI, List.of(), "APPEND", "a"));
    }

    @Test
    void redisCliWithAWrongCertificateIsSentAwayAndTheLogSaysWhy() {
        final TestCertificates.Pair stranger =
                TestCertificates.in(CLUSTER.directory().resolve("elsewhere")).user("ops");
        final TestCertificates.Pair server = certificates.make("server", "ops", 1, "extendedKeyUsage=serverAuth");
        final String closed = "Error: Server closed the connection"; // whatever the node says

        assertEquals(closed, byTls(REDIS_CLI, as(stranger), "PING"));
        awaitLine(leader, "TLS: (certificate_unknown) PKIX path");
        assertEquals(closed, byTls(REDIS_CLI, as(server), "PING"));
        awaitLine(leader, "Extended key usage does not permit use for TLS client authentication");
    }

    @Test
    void redisBenchmarkDrivesAPipeline() {
        final int appends = 100 * 128;
        final long before = CLUSTER.figure(leader, "appends_total");

        final String output = byTls(
                List.of("timeout", "60", "redis-benchmark"), // it never gives up by itself
                as(user),
                "-n",
                Integer.toString(appends),
                "-c",
                "10",
                "-P",
                "128",
                "-q",
                "APPEND",
                "0123456789");

        assertTrue(output.contains("requests per second"), output);
        assertEquals(before + appends, CLUSTER.figure(leader, "appends_total"), output);
    }

    /** Sends lines by {@code openssl s_client}, which checks the node's certificate; the lines that come back. */
    private List<String> openssl(final String version, final String... lines) {
        return Commands.output(
                        "sh",
                        "-c",
                        "printf '" + String.join("\\r\\n", lines) + "\\r\\nQUIT\\r\\n' | openssl s_client -quiet "
                                + version
                                + " -connect 127.0.0.1:" + port() + " -CAfile " + certificates.ca()
                                + " -verify_return_error -verify_ip 127.0.0.1 2>/dev/null")
                .lines()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void opensslAppends(final String version) {
        final List<String> output = openssl(version, "AUTH app " + PASSWORD, "APPEND " + version);

        assertEquals(3, output.size(), output::toString);
        assertTrue(output.get(1).matches(":\\d+"), output::toString);
    }

    // The text client and the console.

    /** Starts {@code scripts/client} by TLS, as the user who has a password. */
    private static ClientProcess ownClient(final String... words) {
        final List<String> arguments = new ArrayList<>(List.of(
                "--servers", CLUSTER.servers(), "--tls-ca", certificates.ca().toString(), "--user", "app"));
        Collections.addAll(arguments, words);
        final ProcessBuilder builder = Version.TODAY.script("client", arguments);
        builder.environment().put("QUORUMLOG_PASSWORD", PASSWORD);
        return new ClientProcess(words[0], builder, CLUSTER.directory().resolve(words[0] + ".out"));
    }

    @Test
    void consoleShowsWhatTheTextClientAppendsToWhoHasItsKey() throws Exception {
        final int port = FreePorts.nextRun(1);
        try (ClientProcess console = ownClient("web", "--port", Integer.toString(port));
                ClientProcess text = ownClient("append", "by the text client")) {
            final String path = "/entries/" + text.awaitLine(1) + "/payload";
            text.end();
            final String key = console.awaitLine(1).replaceAll(".*#(\\w+).*", "$1");

            assertEquals("by the text client", get(port, path, key).body());
            assertEquals(403, get(port, path, "").statusCode());
        }
    }

    private static HttpResponse<String> get(final int port, final String path, final String consoleKey)
            throws Exception {
        final HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Quorumlog-Key", consoleKey)
                .timeout(ProcessCluster.PATIENCE)
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    // Libraries.

    @Test
    void jedisAppends() {
        final File signers = CLUSTER.directory().resolve("ca.p12").toFile();
        Commands.check(
                Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
                "-importcert",
                "-noprompt",
                "-file",
                certificates.ca().toString(),
                "-keystore",
                signers.toString(),
                "-storepass",
                "changeit");
        final DefaultJedisClientConfig config = DefaultJedisClientConfig.builder()
                .user("app")
                .password(PASSWORD)
                .timeoutMillis((int) ProcessCluster.PATIENCE.toMillis())
                .sslOptions(redis.clients.jedis.SslOptions.builder()
                        .truststore(signers, "changeit".toCharArray())
                        .build())
                .build();
        findLeader(); // keytool may have taken seconds
        try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", CLUSTER.clientPort(leader)), config)) {
            assertInstanceOf(
                    Long.class, jedis.sendCommand(() -> "APPEND".getBytes(StandardCharsets.US_ASCII), "jedis"));
        }
    }

    @Test
    void lettuceAppends() {
        final RedisClient client = RedisClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(CLUSTER.clientPort(leader))
                .withSsl(true)
                .withAuthentication("app", PASSWORD)
                .build());
        client.setOptions(ClientOptions.builder()
                .sslOptions(SslOptions.builder()
                        .trustManager(certificates.ca().toFile())
                        .build())
                .build());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            assertInstanceOf(Long.class, LettuceCalls.append(connection, "lettuce"));
        } finally {
            client.shutdown(0, 2, TimeUnit.SECONDS);
        }
    }

    // Strangers.

    /** Sockets that speak TLS, with this certificate or with none. */
    private static SSLSocketFactory socketsAs(final TestCertificates.Pair pair) throws IOException {
        final TlsFiles files = pair == null
                ? new TlsFiles(null, null, certificates.ca())
                : new TlsFiles(pair.cert(), pair.key(), certificates.ca());
        return files.context().getSocketFactory();
    }

    @Test
    void strangerGetsNothingButErrorsAtTheClientPort() {
        final Object last = lastIndex();
        final String[] lines = {
            "PING",
            "APPEND a",
            "READ 0",
            "TAIL 0",
            "LAST",
            "STATUS",
            "METRICS",
            "EVENTS",
            "INFO",
            "TRIM 2",
            "TRANSFER 1"
        };

        final List<String> byTls = openssl("-tls1_3", lines);
        final List<String> plain = new ArrayList<>();
        try (RespClient client = new RespClient(CLUSTER.clientPort(leader))) {
            for (final String line : lines) {
                client.sendRaw(line + "\r\n");
                plain.add("-" + ((RespClient.Failure) client.receive()).message());
            }
        }

        final List<String> expected = Collections.nCopies(lines.length, "-" + NOAUTH);
        assertEquals(expected, plain);
        assertEquals(expected, byTls.subList(0, lines.length));
        assertEquals(last, lastIndex());
    }

    @Test
    void strangerGetsFiguresAndHealthAtHttpAndNoEntry() throws Exception {
        final long index = CLUSTER.append("confidential");
        final int port = FIRST_HTTP_PORT + leader - 1;

        for (final String path : List.of("/metrics", "/health/live", "/health/ready")) {
            final HttpResponse<String> reply = get(port, path, "");
            assertEquals(200, reply.statusCode(), path);
            assertFalse(reply.body().contains("confidential"), path);
        }
        assertTrue(get(port, "/metrics", "").body().contains("\nquorumlog_commit_index"));
        for (final String path : List.of("/entries", "/entries/" + index + "/payload")) {
            assertEquals(404, get(port, path, "").statusCode(), path);
        }
    }

    private Object lastIndex() {
        try (RespClient client = CLUSTER.client(CLUSTER.awaitLeader())) {
            return client.call("LAST");
        }
    }

    /** Each node meets one kind, for it does not write a line for each of many. */
    @Test
    void strangerGetsNothingButAnEndAtThePeerPort() throws IOException {
        assertEquals("", answerToMember(SocketFactory.getDefault(), 1));
        awaitLine(1, "plaintext connection refused: this port requires TLS");
        assertEquals("", answerToMember(socketsAs(user), 2));
        awaitLine(2, "refused: its certificate is for ops, which is not the host of any other member");
        assertEquals("", answerToMember(socketsAs(null), 3));
        awaitLine(3, "Empty client certificate chain"); // in front of which newer Javas name the alert
    }

    @Test
    void textAtThePeerPortGetsAnError() {
        try (RespClient client = new RespClient(CLUSTER.peerPort(1))) {
            assertEquals(new RespClient.Failure("ERR this port speaks TLS only"), client.call("PING"));
            assertTrue(client.isClosedByPeer());
        }
    }

    /** It would be computed on the event loop. */
    @Test
    void secondHandshakeOnAConnectionIsRefused() throws IOException {
        try (SSLSocket socket = (SSLSocket) socketsAs(user).createSocket("127.0.0.1", CLUSTER.clientPort(leader))) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertEquals("+PONG\r\n", answerToPing(socket));

            assertThrows(IOException.class, () -> {
                socket.startHandshake();
                answerToPing(socket);
            });
        }
    }

    /** Says to a member's peer port what another member would say; what comes back until the end. */
    private static String answerToMember(final SocketFactory sockets, final int id) throws IOException {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Handshake.MAX_LENGTH]);
        final Handshake handshake = new Handshake()
                .wrapAndEncode(buffer, 0, id == 1 ? 2 : 1, 1)
                .clusterId(0, 0)
                .incarnation(1)
                .members(new int[] {1, 2, 3});
        final StringBuilder answer = new StringBuilder();
        try (Socket socket = sockets.createSocket("127.0.0.1", CLUSTER.peerPort(id))) {
            socket.setSoTimeout((int) ProcessCluster.PATIENCE.toMillis());
            socket.getOutputStream().write(buffer.byteArray(), 0, handshake.frameLength());
            for (int next = socket.getInputStream().read();
                    next >= 0;
                    next = socket.getInputStream().read()) {
                answer.append((char) next);
            }
        } catch (final SocketTimeoutException e) {
            throw new AssertionError("node " + id + " does not end the connection", e);
        } catch (final IOException e) {
            // An end, too.
        }
        return answer.toString();
    }

    /** Comes last, for it uses up the lines that a node logs of refused clients. */
    @Order(Integer.MAX_VALUE)
    @Test
    void handshakesThatNeverEndNeitherFillTheHeapNorKeepAClientOut() throws IOException {
        final List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < STALLED; i++) {
                final Socket socket = new Socket("127.0.0.1", CLUSTER.clientPort(leader));
                stalled.add(socket);
                socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1}); // the beginning of a record
            }
            // Less than the 30 s after which the node ends these handshakes anyway.
            try (QuorumLogClient client =
                    javaClient().timeout(Duration.ofSeconds(20)).build()) {
                assertEquals(lastIndex(), client.last());
            }
            final int left = clientConnections();
            assertTrue(left < 300, left + " connections");
        } finally {
            CloseHelper.closeAll(stalled);
        }
    }

    @Order(Integer.MAX_VALUE)
    @Test
    void strangersWhoStopWithinARecordDoNotFillTheHeap() throws IOException {
        final SSLSocketFactory strangers = socketsAs(null);
        final List<Socket> stuck = new ArrayList<>();
        try (Socket known = socketsAs(user).createSocket("127.0.0.1", CLUSTER.clientPort(leader))) {
            assertEquals("+PONG\r\n", answerToPing(known));
            for (int i = 0; i < STUCK; i++) {
                final Socket socket = new Socket("127.0.0.1", CLUSTER.clientPort(leader));
                stuck.add(socket);
                socket.setTcpNoDelay(true);
                assertEquals(
                        "-NOAUTH", answerToPing(strangers.createSocket(socket, "127.0.0.1", socket.getPort(), false)));
                socket.getOutputStream().write(new byte[] {0x17, 3, 3, 0x40, 0, 1}); // the beginning of a record
            }
            untilTrue("the oldest to be closed", () -> clientConnections() < STUCK * 4 / 5);
            assertEquals("+PONG\r\n", answerToPing(known));
            assertEquals("+PONG\r\n", answerToPing(socketsAs(user)));
        } finally {
            CloseHelper.closeAll(stuck);
        }
    }

    @Order(Integer.MAX_VALUE)
    @Test
    void thoseWhoAreSilentOrNeverLogInMakeRoomForANewClient() throws IOException {
        final List<Socket> silent = new ArrayList<>();
        try (RespClient known = CLUSTER.client(leader);
                RespClient stranger = new RespClient(CLUSTER.clientPort(leader));
                QuorumLogClient client =
                        javaClient().timeout(Duration.ofSeconds(30)).build()) {
            assertEquals(new RespClient.Failure(NOAUTH), stranger.call("PING"));
            for (int i = 0; i < SILENT; i++) {
                silent.add(new Socket("127.0.0.1", CLUSTER.clientPort(leader)));
            }

            // Nothing here needs this node to stay the leader, which a starved machine does not guarantee.
            assertEquals(Integer.toString(leader), client.status().get("node_id"));

            assertEquals("PONG", known.call("PING"));
            assertTrue(stranger.isClosedByPeer());
            assertEquals(-1, silent.get(0).getInputStream().read());
            assertEquals("-NOAUTH", answerToPing(silent.get(SILENT / 2)), "no more go than need to");
        } finally {
            CloseHelper.closeAll(silent);
        }
        untilTrue("the node to count them no more", () -> clientConnections() < 10);
    }

    private QuorumLogClient.Builder javaClient() {
        return QuorumLogClient.builder()
                .servers(CLUSTER.clientAddress(leader))
                .tlsCa(certificates.ca())
                .tlsCertificate(user.cert(), user.key());
    }

    private int clientConnections() {
        return (int) CLUSTER.figure(leader, "client_connections");
    }

    private String answerToPing(final SocketFactory sockets) throws IOException {
        try (Socket socket = sockets.createSocket("127.0.0.1", CLUSTER.clientPort(leader))) {
            return answerToPing(socket);
        }
    }

    private static String answerToPing(final Socket socket) throws IOException {
        socket.setSoTimeout((int) ProcessCluster.PATIENCE.toMillis());
        socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(7), StandardCharsets.US_ASCII);
    }
}
