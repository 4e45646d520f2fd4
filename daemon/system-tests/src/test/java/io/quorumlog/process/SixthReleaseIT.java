package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Version 0.6 shares a cluster with this one until {@code LEVEL 9}, and its retry delays, pauses and CLI keep working.
 * {@code write_retries} in {@code scripts/old-version} shows what the archive holds.
 */
@Tag("slow")
final class SixthReleaseIT extends ReleaseFixture {
    private static final long LONGEST_DELAY_MS = Duration.ofDays(366).toMillis();

    SixthReleaseIT() {
        super("aa89b9e", Level.VERSION_0_6);
    }

    /** Each leader continues the delays and the pause of the one before it, whichever version that was. */
    @Test
    void rollingUpgradeKeepsDelaysAndPauses() throws IOException {
        startReleased();
        cluster.lead(2);
        run(
                2,
                "XGROUP CREATE orders ledger 0 MKSTREAM",
                "XGROUP POLICY orders ledger REDELIVER 600000 BACKOFF 6000000 ORDERBY account");
        delayAndPause(1);

        restart(1, Version.TODAY);
        cluster.lead(1);
        resumeAndFinish(1);
        delayAndPause(2);
        restart(2, Version.TODAY);
        restart(3, Version.TODAY);
        assertLevelWaitsForCommand();

        downgrade(1);
        cluster.lead(2);
        cluster.awaitAllFollow();
        assertHolds(call(cluster, 2, "LEVEL " + Level.VERSION_0_7), "member 1 supports only level 8");
        cluster.lead(1);
        resumeAndFinish(2);
        delayAndPause(3);

        restart(1, Version.TODAY);
        assertLevelWaitsForCommand();
        assertNextLevelEndsDowngrades(3);
        cluster.lead(3);
        resumeAndFinish(3);
        run(2, "XNACK orders ledger SILENT IDS 3 1-1 2-1 3-1");
        assertEquals(Set.of("1-1", "2-1", "3-1"), Set.copyOf(read(cluster, 2, "orders")));
    }

    /** The round's first job gets a long delay and the second a short one. The third waits for the second, by its key. */
    private void delayAndPause(final int round) {
        run(
                2,
                "XADD orders " + round + "-1 account slow" + round,
                "XADD orders " + round + "-2 account ada",
                "XADD orders " + round + "-3 account ada");
        assertEquals(List.of(round + "-1", round + "-2"), read(cluster, 2, "orders"));
        run(
                2,
                "XNACK orders ledger SILENT IDS 1 " + round + "-1 DELAY " + LONGEST_DELAY_MS,
                "XNACK orders ledger FAIL IDS 1 " + round + "-2 DELAY 500",
                "XGROUP PAUSE orders ledger");
    }

    private void resumeAndFinish(final int round) {
        untilTrue("only the long delays to remain", () -> waiting(cluster, "orders", "delayed-retries") == round);
        assertEquals(List.of(), read(cluster, 2, "orders"));
        assertEquals(1L, call(cluster, 2, "XGROUP RESUME orders ledger"));
        for (final String job : List.of(round + "-2", round + "-3")) {
            assertEquals(List.of(job), read(cluster, 2, "orders"));
            assertEquals(1L, call(cluster, 2, "XACK orders ledger " + job));
        }
    }

    /** Only a checkpoint holds the state of {@code orders}, while that of {@code returns} is replayed from the log. */
    @ParameterizedTest
    @ValueSource(ints = {Level.VERSION_0_6, Level.NEWEST})
    void delaysAndPausesOfTheReleaseAreContinued(final int level) throws IOException {
        Version.unpack(released.archive("retries"), other.directory());
        other.startAll();
        assertEquals(Level.VERSION_0_6, other.figure(1, "level"));
        run(other, 1, "LEVEL " + level);
        other.killAll();
        other.startAll();

        for (final String stream : List.of("orders", "returns")) {
            assertEquals(List.of(), read(other, 1, stream));
            // The first job's delay began with the pause, and the archive will outlive it.
            final long dueMs = waiting(other, stream, "paused-since") + LONGEST_DELAY_MS;
            assertEquals(1L, call(other, 1, "XGROUP RESUME " + stream + " ledger"));
            assertEquals(
                    System.currentTimeMillis() < dueMs ? Set.of("2-0", "4-0") : Set.of("1-0", "2-0", "4-0"),
                    Set.copyOf(read(other, 1, stream)));
            assertEquals(4L, call(other, 1, "XACK " + stream + " ledger 1 2 3 4"));
        }
    }

    @Test
    void cliOfTheReleaseManagesQueuesAtTheNewestLevel() throws IOException {
        other.startAll();
        other.awaitLevel(Level.NEWEST);
        final String create = "queue create orders --group ledger --timeout 5m --order-by account --delay-stream later";
        cli(create, "XCFGSET later SCHEDULE at orders");
        cli(create, "the queue has these settings already");
        run(other, 1, "XADD orders 1 account ada", "XADD orders 2 account ada", "XADD orders 3 account bob");
        run(other, 1, "XADD orders 4 account eve", "XADD later * at +3600s account ada");
        assertEquals(List.of("1-0", "3-0", "4-0"), read(other, 1, "orders"));
        run(other, 1, "XNACK orders ledger FAIL IDS 1 3 DELAY 600000", "XNACK orders ledger FATAL IDS 1 4 REASON no");

        cli("waiting", "later\t\tschedule\t1\t", "orders\tledger\tkey\t1\tada\t1-0\tworker");
        cli("queue pause orders", "paused group 'ledger'");
        cli("queue list", "orders\tledger\t1\t1\t1\t1\t1\tpaused");
        cli("queue resume orders", "resumed group 'ledger'");
        cli("queue purge orders --yes", "purged group 'ledger'");
        cli("queue list", "orders\tledger\t0\t1\t0\t1\t1\tactive");
        cli("requeue orders:dead");
        assertHolds(call(other, 1, "XREADGROUP GROUP ledger worker STREAMS orders >"), "[account, eve]");
        assertEquals(0L, call(other, 1, "XLEN orders:dead"));
    }

    private void cli(final String command, final String... texts) throws IOException {
        final ToolRun result = releasedCli(other, command.split(" ", -1));
        assertEquals(0, result.status(), result::output);
        List.of(texts).forEach(text -> assertHolds(result.output(), text));
    }

    private static long waiting(final ProcessCluster nodes, final String stream, final String field) {
        final List<?> fields = list(call(nodes, nodes.awaitLeader(), "XINFO WAITING " + stream + " ledger FULL"));
        return (Long) fields.get(fields.indexOf(field) + 1);
    }

    @Test
    void leaderOfTheReleaseRequeuesButRunsNoTransactionWithXrequire() throws IOException {
        startReleased();
        final int leader = cluster.awaitLeader();
        final int upgraded = cluster.follower(leader);
        restart(upgraded, Version.TODAY);
        cluster.lead(leader);
        run(
                leader,
                "XADD s 1 f v",
                "XGROUP CREATE s ledger 0",
                "XGROUP POLICY s ledger REDELIVER 3600000 MAXDELIVER 2 DEADLETTER dead",
                "XREADGROUP GROUP ledger c STREAMS s >",
                "XNACK s ledger FATAL IDS 1 1");
        ToolRun.client(cluster, "", "requeue", "dead").expect(0, "\t1-0\n");
        assertEquals(0L, call(cluster, leader, "XLEN dead"));
        assertEquals(List.of("1-0"), read(cluster, leader, "s"));
        try (RespClient client = cluster.client(upgraded)) {
            client.call("MULTI");
            client.call("XREQUIRE", "s", 2);
            client.call("XADD", "results", "*", "f", "v");
            assertHolds(client.call("EXEC"), "EXECABORT");
        }
        assertEquals(0L, call(cluster, leader, "XLEN results"));
    }

    @Test
    void rateIsExportedOnlyOnceTheTargetHasItsLevel() throws IOException {
        other.giveVersion(1, released);
        other.startAll();
        other.awaitLevel(Level.VERSION_0_6);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        run(1, "XADD s 1 f v", "XADD s 2 f v", "XGROUP CREATE s ledger 0", "XGROUP RATE s ledger 1 3600000");
        final String[] export = {
            "export",
            "redis://" + other.clientAddress(1),
            "--finish",
            "--state",
            cluster.directory().resolve("export").toString()
        };
        ToolRun.client(cluster, "", export).expect(1, "need LEVEL 9");
        assertEquals(List.of(), call(other, 1, "XINFO GROUPS s"));

        other.terminate(1);
        other.giveVersion(1, Version.TODAY);
        other.startAll();
        run(other, 1, "LEVEL 9");
        ToolRun.client(cluster, "", export).expect(0, "");
        assertEquals(List.of("1-0"), read(other, 1, "s"));
    }
}
