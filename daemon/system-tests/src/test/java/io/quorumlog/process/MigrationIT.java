package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class MigrationIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int STREAMS = 12;
    private static final List<Object> AWKWARD =
            List.of("red desk lamp", "", new byte[] {0, -1, '\r', '\n'}, "--", "\"é\\n😀", "--json");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster other = new ProcessCluster(1);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private String password = "";

    @BeforeEach
    void start() {
        System.out.println("seed " + SEED);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    static Stream<Path> programs() {
        return Stream.of(RedisServer.REDIS_7, RedisServer.REDIS_8, RedisServer.VALKEY);
    }

    private ToolRun copy(final String command, final String url, final String... flags) throws IOException {
        final String state = cluster.directory().resolve(command).toString();
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "--timeout", "60"));
        arguments.addAll(List.of(command, url, "--state", state));
        arguments.addAll(List.of(flags));
        final ProcessBuilder client = Version.TODAY.script("client", arguments);
        client.environment().put("QUORUMLOG_REDIS_PASSWORD", password);
        return ToolRun.run(cluster, client, "");
    }

    private static byte[] key(final int number) {
        return new byte[] {'s', ' ', -1, (byte) number};
    }

    private Object awkward() {
        return AWKWARD.get(random.nextInt(AWKWARD.size()));
    }

    private void change(final RespClient server) {
        for (int i = 0; i < 1500; i++) {
            final byte[] key = key(random.nextInt(STREAMS));
            final String group = "g" + random.nextInt(2);
            final String id = "1-" + random.nextInt(40);
            switch (random.nextInt(16)) {
                case 0 -> server.call("XGROUP", "CREATE", key, group, 0, "MKSTREAM");
                case 1, 2 -> server.call("XREADGROUP", "GROUP", group, awkward(), "COUNT", 5, "STREAMS", key, ">");
                case 3 -> server.call("XCLAIM", key, group, "c", 0, id);
                case 4 -> server.call("XACK", key, group, id);
                case 5 -> server.call("XDEL", key, id);
                case 6 -> server.call("XTRIM", key, "MAXLEN", random.nextInt(200));
                case 7 -> server.call(random.nextInt(12) == 0 ? "DEL" : "PERSIST", key);
                case 8 -> server.call("EXPIRE", key, 5000);
                case 9 -> server.call("XNACK", key, group, "FAIL", "IDS", 1, id);
                default -> server.call("XADD", key, "1-*", awkward(), awkward(), awkward(), awkward());
            }
        }
    }

    /** Without times, and without the pending IDs of deleted messages. */
    private static List<Object> contents(final RespClient server) {
        final List<Object> all = new ArrayList<>();
        for (int i = 0; i < STREAMS; i++) {
            all.add(server.call("XRANGE", key(i), "-", "+"));
            all.add(Math.min(1, (Long) server.call("TTL", key(i))));
            all.add(server.call("XINFO", "STREAM", key(i)).toString().replaceAll("radix-tree-\\w+, \\d+", ""));
            for (final String group : List.of("g0", "g1")) {
                server.call("XAUTOCLAIM", key(i), group, "c", 1_000_000, 0, "COUNT", 1000);
                all.add(server.call("XPENDING", key(i), group, "-", "+", 1000)
                        .toString()
                        .replaceAll("\\d+(, \\d+])", "$1"));
            }
            all.add(server.call("XINFO", "GROUPS", key(i)).toString().replaceAll("lag, [^]]*", ""));
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag("core")
    void changingStreamsAreCopiedInAndOut(final Path program) throws IOException {
        try (RedisServer redis = new RedisServer(program, cluster.directory(), "--requirepass", "p@ss");
                RespClient source = redis.client()) {
            final String url = redis.url();
            password = "p@ss";
            source.call("AUTH", "p@ss");
            source.call("SET", "cache", 1);
            change(source);
            copy("import", url).expect(0, "not copied: 1 keys that are not streams");
            change(source);
            cluster.kill(cluster.awaitLeader());
            copy("import", url, "--finish").expect(0, "finished");
            copy("import", url, "--finish").expect(1, "this copy is finished");
            copy("export", url + "/1", "--finish").expect(0, "finished");
            final List<Object> original = contents(source);
            source.call("SELECT", 1);
            assertEquals(original, contents(source));
        }
    }

    @Test
    void refusedMessageLeavesNoGapAndForeignMessagesStay() throws IOException {
        other.setting("max-entry-bytes", 1000).startAll();
        final String url = "redis://" + other.clientAddress(1);
        try (RespClient source = cluster.client(1);
                RespClient target = other.client(1)) {
            IntStream.rangeClosed(1, 3)
                    .forEach(id -> source.call("XADD", "s", id, "f", "x".repeat(id == 2 ? 2000 : 1)));
            target.call("XADD", "s", 1, "f", "own");
            copy("export", url).expect(1, "'s' exists on");
            target.call("DEL", "s");
            copy("export", url).expect(1, "max-entry-bytes");
            assertEquals(1L, target.call("XLEN", "s"));
            source.call("XDEL", "s", 2);
            copy("export", url).expect(0, "copied 1 new");
            target.call("XADD", "s", 9, "f", "own");
            copy("export", url, "--finish").expect(1, "another client has added");
            assertEquals(3L, target.call("XLEN", "s"));
            source.call("XGROUP", "CREATE", "s", "g", 0);
            source.call("XGROUP", "POLICY", "s", "g", "REDELIVER", 9, "MAXDELIVER", 2, "DEADLETTER", "dead");
            target.call("DEL", "s");
            copy("export", url, "--finish").expect(0, "finished");
            assertEquals(source.call("XGROUP", "POLICY", "s", "g"), target.call("XGROUP", "POLICY", "s", "g"));
        }
    }

    @Test
    void cliReadsBackItsJson() throws IOException {
        try (RespClient client = cluster.client(1)) {
            AWKWARD.forEach(
                    field -> AWKWARD.forEach(value -> client.call("XADD", "a", "*", field, value, "--", value)));
            final String json =
                    ToolRun.client(cluster, "", "xrange", "a", "--json").output();
            ToolRun.client(cluster, json, "xadd", "b", "--json").expect(0, "-");
            assertEquals(client.call("XRANGE", "a", "-", "+"), client.call("XRANGE", "b", "-", "+"));
            ToolRun.client(cluster, json.substring(0, json.length() - 3), "--json", "xadd", "b", "*")
                    .expect(1, "message 36 and the rest");
            assertEquals(71L, client.call("XLEN", "b"));
            ToolRun.client(cluster, "{\"ID\":\"1-1\",\"fields\":{\"f\":\"v\"}}", "xadd", "c", "--json")
                    .expect(0, "unknown key \"ID\"");
        }
    }

    @Test
    void finishConcernsOnlyTheStreamsThatMatch() throws IOException {
        try (RedisServer redis = new RedisServer(RedisServer.REDIS_8, cluster.directory());
                RespClient source = redis.client();
                RespClient target = cluster.client(1)) {
            Stream.of("a1", "b1", "b2", "c1").forEach(key -> source.call("XADD", key, 1, "f", "v"));
            copy("import", redis.url(), "--prefix", "[x]").expect(0, "copied 4 new");
            source.call("DEL", "a1", "b2");
            copy("import", redis.url(), "--prefix", "[x]", "--match", "b*", "--finish")
                    .expect(0, "copies of 1 streams");
            assertEquals(List.of(1L, 0L), List.of(target.call("XLEN", "[x]a1"), target.call("XLEN", "[x]b2")));
            copy("import", redis.url(), "--prefix", "[x]", "--match", "typo", "--finish")
                    .expect(1, "no stream");

            source.call("DEL", "b1");
            copy("import", redis.url(), "--prefix", "[x]", "--match", "[bc]*", "--finish")
                    .expect(0, "an earlier run has finished");
            assertEquals(1L, target.call("XLEN", "[x]b1"));
        }
    }

    @Test
    void sourceThatRestartedWithoutItsDataIsNotMirrored() throws IOException {
        try (RedisServer redis = new RedisServer(RedisServer.REDIS_8, cluster.directory());
                RespClient target = cluster.client(1)) {
            try (RespClient source = redis.client()) {
                source.call("XADD", "capped", "0-1", "f", "v");
                source.call("XSETID", "capped", "0-1", "ENTRIESADDED", 1000);
                source.call("SAVE");
                Stream.of("a", "b", "c", "capped", "trusted").forEach(key -> source.call("XADD", key, 1, "f", "v"));
            }
            copy("import", redis.url()).expect(0, "copied 6 new");
            redis.restart();
            try (RespClient source = redis.client()) {
                Stream.of("b", "capped").forEach(key -> source.call("XADD", key, 2, "f", "v"));
                source.call("XGROUP", "CREATE", "c", "g", "$", "MKSTREAM");
            }
            for (final String key : List.of("a", "b", "c", "capped")) {
                copy("import", redis.url(), "--finish").expect(1, "may have lost messages of '" + key + "'");
                assertEquals("[[1-0, [f, v]]]", target.call("XRANGE", key, 1, 1).toString());
                target.call("DEL", key);
            }
            copy("import", redis.url(), "--finish", "--trust-source").expect(0, "the same 3 streams");
            assertEquals(0L, target.call("EXISTS", "trusted"));

            target.call("XADD", "a", 1, "f", "own");
            copy("import", redis.url(), "--finish", "--trust-source").expect(1, "this copy is finished");
        }
    }
}
