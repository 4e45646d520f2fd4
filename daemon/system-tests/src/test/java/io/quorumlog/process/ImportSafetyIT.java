package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An import destroys only its own copies, and names what it can't copy or check. */
@Tag("slow")
final class ImportSafetyIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1).setting("max-entry-bytes", 1000);

    private RedisServer redis;
    private RespClient source;
    private RespClient target;

    @BeforeEach
    void start() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        redis = new RedisServer(cluster.directory(), "--repl-diskless-sync-delay", "0");
        source = redis.client();
        target = cluster.client(1);
        Stream.of("a", "b").forEach(key -> source.call("XADD", key, 1, "f", "v"));
    }

    @AfterEach
    void stop() {
        target.close();
        source.close();
        redis.close();
    }

    /** The state file is in the working directory. */
    private ToolRun run(final String url, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "import", url));
        arguments.addAll(List.of(flags));
        final ProcessBuilder client = Version.TODAY.script("client", arguments);
        client.environment().put("QUORUMLOG_REDIS_PASSWORD", url.contains("reader@") ? "p" : "");
        return ToolRun.run(cluster, client.directory(cluster.directory().toFile()), "");
    }

    @Test
    void rehearsalDoesNotCountOnceTheTargetIsEmptied() throws IOException {
        run(redis.url(), "--finish").expect(0, "finished");
        source.call("XADD", "a", 2, "f", "v");
        source.call("XADD", "c", 1, "f", "v");
        run(redis.url(), "--finish").expect(1, "'a' lacks 1 messages from 2-0 to 2-0");
        target.call("FLUSHALL");
        target.call("XGROUP", "CREATE", "b", "g", "$", "MKSTREAM");
        source.call("XADD", "d", 1, "f", "v");
        run(redis.url(), "--finish")
                .expect(1, ".state says that these streams are finished, but the cluster lacks them: 'a', 'b', 'c'");
    }

    @Test
    void skippedStreamFailsUnlessItHasTheMessages() throws IOException {
        final List<String> keys = List.of("drained", "passed", "pending", "unread", "recreated", "busy", "other");
        for (final String key : keys) {
            Stream.of(1, 2, 3).forEach(id -> source.call("XADD", key, id, "f", "v"));
        }
        run(redis.url(), "--finish").expect(0, "both sides have the same 9 streams");
        target.call("DEL", "b", "recreated", "busy", "other");
        for (final String command : List.of(
                "XGROUP CREATE drained g $",
                "XTRIM drained MAXLEN 0",
                "XGROUP CREATE passed g 0",
                "XTRIM passed MAXLEN 1",
                "XREADGROUP GROUP g c NOACK STREAMS passed >",
                "XGROUP CREATE pending g 1",
                "XREADGROUP GROUP g c STREAMS pending >",
                "XTRIM pending MAXLEN 1",
                "XTRIM unread MAXLEN 1",
                "XADD recreated 9 f v",
                "XGROUP CREATE recreated g $",
                "XADD busy 7 f v",
                "XADD busy 8 f v",
                "XADD busy MAXLEN 0 9 f v",
                "XGROUP CREATE busy g $",
                "XADD other 3 f other")) {
            assertFalse(target.call((Object[]) command.split(" ", -1)) instanceof RespClient.Failure, command);
        }

        final ToolRun all = run(redis.url(), "--finish", "--skip-existing", "--state", "all");
        all.expect(
                1,
                ": 'busy' lacks 3 messages from 1-0 to 3-0, which its consumers may have finished;"
                        + " 'drained' lacks 3 messages from 1-0 to 3-0, which its consumers may have finished;"
                        + " 'other' lacks 3 messages from 1-0 to 3-0;"
                        + " 'passed' lacks 2 messages from 1-0 to 2-0, which its consumers may have finished;"
                        + " 'pending' lacks 2 messages from 1-0 to 2-0, 1 of which its consumers may have finished;"
                        + " 'recreated' lacks 3 messages from 1-0 to 3-0; 'unread' lacks 2 messages from 1-0 to 2-0. ");
        assertEquals(1L, target.call("XLEN", "b"));

        source.call("DEL", "drained", "passed", "pending", "unread", "recreated", "busy", "other");
        target.call("DEL", "b");
        run(redis.url(), "--finish", "--skip-existing", "--state", "rest").expect(0, "compared only 1 streams");
    }

    @Test
    void evictedStreamKeepsItsCopy() throws IOException {
        source.call("EXPIRE", "a", 1000);
        run(redis.url()).expect(0, "copied 2 new");
        source.call("CONFIG", "SET", "maxmemory-policy", "volatile-random", "maxmemory", 1);
        source.call("CONFIG", "SET", "maxmemory", 0);
        run(redis.url(), "--finish").expect(1, "may have lost messages of 'a'");
        assertEquals(1L, target.call("XLEN", "a"));
        run(redis.url(), "--finish", "--trust-source").expect(0, "copies of 1 streams");
    }

    @Test
    void streamThatWasEvictedWithoutATraceKeepsItsCopy() throws IOException {
        source.call("EXPIRE", "a", 1000);
        source.call("CONFIG", "SET", "maxmemory-policy", "volatile-random", "maxmemory", "1gb");
        run(redis.url()).expect(0, "copied 2 new");
        source.call("CONFIG", "SET", "maxmemory", 1);
        source.call("CONFIG", "SET", "maxmemory", 0);
        source.call("CONFIG", "RESETSTAT");
        run(redis.url(), "--finish").expect(1, "of 'a', because a run saw maxmemory with a policy that evicts");
        assertEquals(1L, target.call("XLEN", "a"));
        run(redis.url(), "--finish", "--trust-source").expect(0, "copies of 1 streams");
    }

    @Test
    void memoryLimitThatEvictsNothingNeedsNoTrust() throws IOException {
        source.call("CONFIG", "SET", "maxmemory-policy", "noeviction", "maxmemory", "1gb");
        run(redis.url()).expect(0, "copied 2 new");
        source.call("DEL", "a");
        run(redis.url(), "--finish").expect(0, "copies of 1 streams");
    }

    @Test
    void groupsOfTheTargetStay() throws IOException {
        run(redis.url()).expect(0, "copied 2 new");
        for (final List<String> group : List.of(List.of("a", "own"), List.of("a", "shared"), List.of("b", "own"))) {
            target.call("XGROUP", "CREATE", group.get(0), group.get(1), 0);
            target.call("XREADGROUP", "GROUP", group.get(1), "c", "STREAMS", group.get(0), ">");
        }
        source.call("XGROUP", "CREATE", "a", "shared", 0);
        source.call("DEL", "b");
        run(redis.url(), "--finish").expect(1, "group 'shared' of 'a' was created on the cluster");
        target.call("XACK", "a", "shared", 1);
        run(redis.url(), "--finish").expect(1, "only the cluster has its groups 'own'");
        target.call("XGROUP", "DESTROY", "b", "own");
        source.call("XGROUP", "DESTROY", "a", "shared");
        run(redis.url(), "--finish").expect(0, "only the target has: 'own' of 'a'");
        assertEquals(1L, ((List<?>) target.call("XPENDING", "a", "own")).get(0));
        assertEquals(1, ((List<?>) target.call("XINFO", "GROUPS", "a")).size());
    }

    @Test
    void replacedGroupAndACopyOfNothingAreReported() throws IOException {
        run(redis.url()).expect(0, "copied 2 new");
        Stream.of(source, target).forEach(side -> side.call("XGROUP", "CREATE", "a", "g", 0));
        run(redis.url(), "--finish").expect(0, "the target's own groups 'g' of 'a'");
        run(redis.url(), "--finish", "--skip-existing", "--state", "new").expect(1, "nothing is left to copy");
    }

    @Test
    void firstPassFromAReplicaIsFinishedFromItsPrimaryByAUserWhoMayOnlyRead() throws IOException {
        final String[] user = {"--user", "reader", "on", ">p", "~*", "+@read"};
        source.call("ACL", "SETUSER", "reader", "on", ">p", "~*", "+@read");
        try (RedisServer replica = new RedisServer(
                        Files.createDirectory(cluster.directory().resolve("replica")), user);
                RespClient copy = replica.client()) {
            copy.call("REPLICAOF", "127.0.0.1", URI.create(redis.url()).getPort());
            ProcessCluster.untilTrue("the replica", () -> copy.call("DBSIZE").equals(2L));
            final String reader = "//reader@";
            run(replica.url().replace("//", reader), "--finish").expect(1, "is a replica");
            run(replica.url()).expect(0, "copied 2 new");
            source.call("XADD", "a", 2, "f", "v");
            run(redis.url(), "--match", "a", "--finish").expect(0, "the same 1 streams, 2 messages");

            run(replica.url().replace("//", reader), "--prefix", "x", "--state", "s")
                    .expect(0, "because it denies INFO");
            run(redis.url().replace("//", reader), "--prefix", "x", "--state", "s", "--finish")
                    .expect(1, "add --trust-source");
            run(redis.url().replace("//", reader), "--prefix", "x", "--state", "s", "--finish", "--trust-source")
                    .expect(0, "the same 2 streams, 3 messages");
        }
    }

    @Test
    void firstPassNamesEverythingThatWillNotFit() throws IOException {
        Stream.of(2, 3, 4).forEach(id -> source.call("XADD", "a", id, "f", "v".repeat(id == 3 ? 1 : 2000)));
        source.call("XGROUP", "CREATE", "b", "g", 0);
        source.call("XGROUP", "CREATECONSUMER", "b", "g", "c".repeat(300));
        source.call("XADD", "k".repeat(300), 1, "f", "v");
        final ToolRun first = run(redis.url());
        Stream.of("message 2-0 of stream 'a'", "message 4-0 of", "in group 'g' of stream 'b' exceeds", "kkk' exceeds")
                .forEach(text -> first.expect(1, text));
        assertEquals(List.of(1L, 1L), List.of(target.call("XLEN", "a"), target.call("XLEN", "b")));
    }

    @Test
    void wrongUrlIsExplainedWithoutItsPassword() throws IOException {
        run("localhost:6379").expect(2, "must look like redis://host:6379/0 or, for TLS, rediss://host; user@ may");
        final ToolRun bare = run(redis.url().replace("//", "//ab%qz@"));
        bare.expect(2, "%25");
        assertFalse(bare.output().contains("qz"));
    }
}
