package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.quorumlog.auth.Users;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/** Members that share a file of users, and programs that log in as these. */
@Tag("slow")
final class UsersIT {
    private static final RespClient.Failure NOAUTH = new RespClient.Failure("NOAUTH Authentication required.");
    private static final String WRONGPASS = "WRONGPASS invalid username-password pair or user is disabled.";

    private static final Pattern DEED =
            Pattern.compile(" INFO command=\"TRANSFER \\d\" from=127\\.0\\.0\\.1:\\d+ user=\"test\"\n");

    /** Of the user that the tests themselves are. */
    private volatile String password = "first-password";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3) {
        @Override
        public RespClient client(final int id) {
            final RespClient client = super.client(id);
            assertEquals("OK", client.call("AUTH", "test", password));
            return client;
        }
    };

    private Path file;

    @BeforeEach
    void writeUsers() throws Exception {
        file = cluster.directory().resolve("users");
        cluster.setting("users", file);
        write(user("test", "admin", password));
    }

    private static String user(final String name, final String rank, final String... passwords) {
        final StringBuilder line = new StringBuilder(name + " " + rank);
        for (final String each : passwords) {
            line.append(' ').append(Users.hash(each.getBytes(StandardCharsets.UTF_8)));
        }
        return line.toString();
    }

    private void write(final String... lines) throws IOException {
        Files.write(file, List.of(lines));
    }

    private RespClient stranger(final int id) {
        return new RespClient(cluster.clientPort(id));
    }

    private Object answerToAuth(final int id, final String user, final String tried) {
        try (RespClient client = stranger(id)) {
            return client.call("AUTH", user, tried);
        }
    }

    private void untilAllAnswer(final Object expected, final String user, final String tried) {
        for (int id = 1; id <= cluster.size(); id++) {
            final int each = id;
            ProcessCluster.untilTrue(
                    "member " + id + " to answer " + expected, () -> expected.equals(answerToAuth(each, user, tried)));
        }
    }

    /** New password beside the old one, clients change over, old password away: nobody is ever refused. */
    @Test
    void passwordIsChangedUnderLoad() throws Exception {
        final String old = password;
        final String next = "second-password";
        final int leader = cluster.startAll();
        try (AppendLoad load = AppendLoad.paced(cluster, 4)) {
            load.awaitMore(200);

            write(user("test", "admin", old, next));
            untilAllAnswer("OK", "test", next);
            password = next;
            write(user("test", "admin", next));
            untilAllAnswer(new RespClient.Failure(WRONGPASS), "test", old);
            load.awaitMore(200);
            cluster.lead(cluster.follower(leader)); // so that all clients connect anew
            load.awaitMore(200);

            load.close();
            load.check(cluster.awaitEqualLogs());
        }
        ProcessCluster.untilTrue(
                "the log to name who has handed leadership over",
                () -> DEED.matcher(allOutput()).find());
        final String output = allOutput();
        assertFalse(output.contains(old) || output.contains(next), "a password stands in the log");
    }

    private String allOutput() {
        return IntStream.rangeClosed(1, cluster.size())
                .mapToObj(id -> cluster.node(id).output())
                .reduce("", String::concat);
    }

    @Test
    void connectionsOfARemovedUserAreClosed() throws Exception {
        write(user("test", "admin", password), user("guest", "append", "guest-password"));
        final int leader = cluster.startAll();
        try (RespClient idle = stranger(leader);
                RespClient tail = stranger(leader)) {
            assertEquals("OK", idle.call("AUTH", "guest", "guest-password"));
            assertEquals("OK", tail.call("AUTH", "guest", "guest-password"));
            assertEquals("OK", tail.call("TAIL", 0));
            final Long index = assertInstanceOf(Long.class, idle.call("APPEND", "seen"));
            assertEquals("seen", RespClient.Entry.of(tail.receive()).payload());

            write(user("test", "admin", password));
            untilAllAnswer(new RespClient.Failure(WRONGPASS), "guest", "guest-password");

            assertTrue(idle.isClosedByPeer());
            assertTrue(tail.isClosedByPeer());
            try (RespClient reader = cluster.client(leader)) {
                assertEquals(index, reader.call("LAST"));
            }
        }
    }

    @Test
    void librariesLogInAsTheyDoWithRedis() throws Exception {
        write(user("test", "admin", password), user("default", "append", "x"), user("reader", "read", "y"));
        final int leader = cluster.startAll();
        final HostAndPort place = new HostAndPort("127.0.0.1", cluster.clientPort(leader));

        try (Jedis jedis = new Jedis(place, config(null, "x"))) {
            assertInstanceOf(
                    Long.class, jedis.sendCommand(() -> "APPEND".getBytes(StandardCharsets.US_ASCII), "jedis"));
        }
        try (Jedis jedis = new Jedis(place, config("reader", "y"))) {
            assertEquals("PONG", jedis.ping());
            assertThrows(
                    JedisAccessControlException.class,
                    () -> jedis.sendCommand(() -> "APPEND".getBytes(StandardCharsets.US_ASCII), "jedis"));
        }
        assertThrows(JedisAccessControlException.class, () -> new Jedis(place, config("reader", "x")).ping());

        final RedisClient client = RedisClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.clientPort(leader))
                .withAuthentication("default", "x")
                .build());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            assertInstanceOf(Long.class, LettuceCalls.append(connection, "lettuce"));
        } finally {
            client.shutdown(0, 2, TimeUnit.SECONDS);
        }
        assertEquals(2, cluster.awaitEqualLogs().size());
    }

    private static JedisClientConfig config(final String user, final String password) {
        return DefaultJedisClientConfig.builder()
                .user(user)
                .password(password)
                .timeoutMillis((int) ProcessCluster.PATIENCE.toMillis())
                .build();
    }

    @Test
    void redisCliTakesThePasswordFromItsVariable() throws Exception {
        assumeTrue(Commands.run("redis-cli", "--version") == 0, "redis-cli is not installed");
        write(user("test", "admin", password), user("default", "read", "x"));
        final int leader = cluster.startAll();

        assertEquals("NOAUTH Authentication required.", redisCli("", leader, "LAST"));
        assertEquals("0", redisCli("x", leader, "LAST"));
        assertEquals(
                "NOPERM this user has no permissions to run the 'append' command",
                redisCli("x", leader, "APPEND", "a"));
        assertTrue(redisCli(password, leader, "--user", "test", "APPEND", "a").matches("\\d+"));
    }

    private String redisCli(final String secret, final int id, final String... words) throws Exception {
        final List<String> command =
                new ArrayList<>(List.of("redis-cli", "-p", Integer.toString(cluster.clientPort(id))));
        command.addAll(List.of(words));
        final ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        if (!secret.isEmpty()) {
            builder.environment().put("REDISCLI_AUTH", secret);
        }
        final Process process = builder.start();
        process.getOutputStream().close();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        process.waitFor();
        return output;
    }

    @Test
    void nodeAtWhichNobodyCouldLogInSaysSoAndEnds() throws Exception {
        write("# nobody yet");

        assertEquals(2, cluster.start(1).awaitExit());

        final List<String> output = cluster.node(1).output().lines().toList();
        assertEquals(1, output.size(), output::toString);
        assertTrue(
                output.get(0).startsWith("quorumlog: users=" + file + ": contains no users, so no client could log in"),
                output.get(0));
        assertFalse(Files.exists(cluster.dataDir(1)));
    }
}
