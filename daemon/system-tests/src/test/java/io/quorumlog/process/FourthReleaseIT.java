package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Version 0.4 shares a cluster with this one until {@code LEVEL 7}, and its backups and imports can be continued. */
@Tag("slow")
final class FourthReleaseIT extends ReleaseFixture {
    private static final String READ = "XREADGROUP GROUP g c COUNT 1 STREAMS s >";

    FourthReleaseIT() {
        super("c505a60", Level.VERSION_0_4);
    }

    /** Each version forwards to the other, and continues with the rows that the other has written. */
    @Test
    void mixedClusterKeepsPoliciesAndCompacts() throws IOException {
        startReleased();
        cluster.lead(2);
        run(1, "XGROUP CREATE s g 0 MKSTREAM", "XGROUP POLICY s g REDELIVER 600000 MAXDELIVER 2 DEADLETTER dead");
        run(2, "COMPACTION on");
        IntStream.rangeClosed(1, 5).forEach(id -> run(1, "XADD s " + id + " f v", READ));
        run(1, "XDEL s 1", "XADD s 6 f v", "XDEL s 6");

        restart(1, Version.TODAY);
        cluster.lead(1);
        run(2, "XREADGROUP GROUP g c STREAMS s 5", "XDEL s 4", "XTRIM s MINID 3", "XGROUP DELCONSUMER s g c");
        run(2, "XAUTOCLAIM s g c 0 0 COUNT 2 JUSTID");
        untilTrue(
                "the trimmed message to be reported",
                () -> cluster.node(1).output().contains("has so far lost 1 messages"));
        try (RespClient client = cluster.client(3)) {
            IntStream.range(0, 300)
                    .forEach(i -> client.call("XADD", "filler", "MAXLEN", 0, "*", "f", "x".repeat(900_000)));
        }
        untilTrue("a compaction", () -> cluster.figure(2, "first_index") > 1);

        cluster.lead(2);
        assertEquals("[[s, [[3-0, [f, v]]]]]", call(cluster, 1, READ).toString());
        run(1, "XNACK s g FAIL IDS 1 3");
        untilTrue("a dead letter", () -> call(cluster, 1, "XLEN dead").equals(1L));
        downgrade(1);
        cluster.lead(1);
        assertEquals("[[s, [[5-0, [f, v]]]]]", call(cluster, 2, READ).toString());

        ALL.forEach(id -> restart(id, Version.TODAY));
        assertLevelWaitsForCommand();
        assertNextLevelEndsDowngrades(3);
    }

    @Test
    void backupAndImportOfTheReleaseAreContinued() throws IOException {
        final String backup = cluster.directory().resolve("backup").toString();
        final String state = cluster.directory().resolve("state").toString();
        startReleased();
        try (RedisServer redis = new RedisServer(RedisServer.REDIS_7, cluster.directory());
                RespClient source = redis.client()) {
            List.of("done", "s", "gone").forEach(key -> source.call("XADD", key, 1, "f", "v"));
            releasedCli(cluster, "import", redis.url(), "--state", state).expect(0, "copied 3 new");
            releasedCli(cluster, "import", redis.url(), "--state", state, "--match", "done", "--finish")
                    .expect(0, "finished");
            run(1, "XGROUP CREATE done g 0", "XGROUP POLICY done g REDELIVER 600000");
            releasedCli(cluster, "backup", backup).expect(0, "000001-");

            ALL.forEach(id -> restart(id, Version.TODAY));
            source.call("XADD", "s", 2, "f", "v");
            source.call("DEL", "gone");
            ToolRun.client(cluster, "", "import", redis.url(), "--state", state, "--finish")
                    .expect(0, "an earlier run has finished");
        }
        run(cluster.awaitLeader(), "LEVEL " + Level.VERSION_0_5);
        releasedCli(cluster, "xadd", "s", "3", "f", "v").expect(0, "3-0");
        ToolRun.client(cluster, "", "backup", backup).expect(0, "000001-");

        restore(other, backup).expect(0, "2, with 4 messages");
        other.startAll();
        assertEquals(600_000L, ((List<?>) call(other, 1, "XGROUP POLICY done g")).get(1));
    }
}
