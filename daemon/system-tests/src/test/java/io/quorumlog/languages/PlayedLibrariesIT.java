package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What redis-py 8, go-redis 9, StackExchange.Redis and Spring Boot's health check send, and what they need to find in the
 * replies, as read from their sources.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PlayedLibrariesIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    private ProcessCluster cluster;
    private int leader;
    private int follower;

    @BeforeEach
    void findLeader() {
        cluster = SHARED.get();
        leader = cluster.awaitLeader();
        follower = cluster.follower(leader);
    }

    @Test
    void redisPy8FindsTheLeaderAndAppends() {
        final String other = "member_" + (6 - leader - follower);
        ProcessCluster.untilTrue(
                "the followers to be connected with each other",
                () -> cluster.status(follower).getOrDefault(other, "").contains(",connected=yes"));
        final Map<?, ?> master;
        try (RespClient sentinel = cluster.client(follower)) {
            connectAsRedisPy8(sentinel);
            final List<?> masters = assertInstanceOf(List.class, sentinel.call("SENTINEL", "MASTERS"));
            assertEquals(1, masters.size());
            master = assertInstanceOf(Map.class, masters.get(0));
            final List<?> slaves = assertInstanceOf(List.class, sentinel.call("SENTINEL", "SLAVES", "quorumlog"));
            assertEquals(2, slaves.size());
            for (final Object slave : slaves) {
                assertEquals("slave", ((Map<?, ?>) slave).get("flags"));
                assertEquals("127.0.0.1", ((Map<?, ?>) slave).get("ip"));
            }
        }
        assertEquals("quorumlog", master.get("name"));
        assertEquals("master", master.get("flags"));
        assertEquals("2", master.get("num-other-sentinels"));
        try (RespClient client =
                new RespClient((String) master.get("ip"), Integer.parseInt((String) master.get("port")))) {
            connectAsRedisPy8(client);
            assertAppendsAndReads(client);
        }
    }

    /** The library raises an error unless the version is 3, and takes any refusal of what comes behind it. */
    private static void connectAsRedisPy8(final RespClient client) {
        assertEquals(3L, assertInstanceOf(Map.class, client.call("HELLO", 3)).get("proto"));
        assertInstanceOf(
                RespClient.Failure.class,
                client.call("CLIENT", "MAINT_NOTIFICATIONS", "ON", "moving-endpoint-type", "internal-ip"));
        assertEquals("OK", client.call("CLIENT", "SETINFO", "LIB-NAME", "redis-py"));
        assertEquals("OK", client.call("CLIENT", "SETINFO", "LIB-VER", "8.1.0"));
    }

    /** Runs last, because it kills a node. */
    @Order(Integer.MAX_VALUE)
    @Test
    void goRedisFindsTheLeaderAppendsAndIsToldOfTheNextOne() {
        try (RespClient sentinel = cluster.client(follower);
                RespClient subscriber = cluster.client(follower)) {
            connectAsGoRedis(sentinel);
            assertEquals(address(leader), sentinel.call("sentinel", "get-master-addr-by-name", "quorumlog"));
            final List<?> others = assertInstanceOf(List.class, sentinel.call("sentinel", "sentinels", "quorumlog"));
            assertEquals(2, others.size());
            others.forEach(other -> assertEquals("127.0.0.1", ((Map<?, ?>) other).get("ip")));
            connectAsGoRedis(subscriber);
            subscriber.send("subscribe", "+switch-master", "+replica-reconf-done");
            assertEquals(List.of("subscribe", "+switch-master", 1L), subscriber.receive());
            assertEquals(List.of("subscribe", "+replica-reconf-done", 2L), subscriber.receive());
            assertEquals("PONG", subscriber.call("ping")); // every 3 s, or it connects anew

            try (RespClient client = cluster.client(leader)) {
                connectAsGoRedis(client);
                assertAppendsAndReads(client);
            }
            cluster.kill(leader);

            final int next = cluster.awaitLeader();
            assertEquals(
                    List.of(
                            "message",
                            "+switch-master",
                            "quorumlog " + String.join(" ", address(leader)) + " " + String.join(" ", address(next))),
                    subscriber.receive());
        }
    }

    /** It believes the last mode that it is told, and refuses a Sentinel that says standalone. */
    @Test
    void stackExchangeRedisTellsItsSentinelConnectionsFromTheOthers() {
        try (RespClient sentinel = cluster.client(leader);
                RespClient data = cluster.client(leader)) {
            sentinel.call("HELLO", 3);
            data.call("HELLO", 3);
            assertEquals("OK", data.call("CLIENT", "SETNAME", "app"));

            for (final RespClient client : List.of(sentinel, data)) {
                client.call("SENTINEL", "MASTERS");
                final String mode = client == sentinel ? "sentinel" : "standalone";
                assertTrue(((String) client.call("INFO", "server")).endsWith("\r\nredis_mode:" + mode));
                assertEquals(mode, ((Map<?, ?>) client.call("HELLO", 3)).get("mode"));
            }
        }
    }

    /** The blocking health check sends INFO, the reactive one INFO server. */
    @Test
    void springBootFindsTheVersionThatHelloReports() throws IOException {
        try (RespClient client = cluster.client(follower)) {
            final Object version = ((Map<?, ?>) client.call("HELLO", 3)).get("version");

            for (final Object info : List.of(client.call("INFO"), client.call("INFO", "server"))) {
                final Properties keys = new Properties();
                keys.load(new StringReader((String) info));
                assertEquals(version, keys.get("redis_version"));
            }
        }
    }

    private static void connectAsGoRedis(final RespClient client) {
        assertInstanceOf(Map.class, client.call("hello", 3));
        client.send("client", "setinfo", "LIB-NAME", "go-redis(,go1.26.3)");
        client.send("client", "setinfo", "LIB-VER", "9.22.0");
        assertEquals(List.of("OK", "OK"), List.of(client.receive(), client.receive()));
    }

    private static void assertAppendsAndReads(final RespClient client) {
        final Long index = assertInstanceOf(Long.class, client.call("APPEND", "hello"));
        final List<?> entries = assertInstanceOf(List.class, client.call("READ", index, "COUNT", 10));
        assertEquals(1, entries.size());
        assertEquals(
                List.of(index, "hello"), List.of(((List<?>) entries.get(0)).get(0), ((List<?>) entries.get(0)).get(3)));
    }

    private List<String> address(final int id) {
        return List.of("127.0.0.1", Integer.toString(cluster.clientPort(id)));
    }
}
