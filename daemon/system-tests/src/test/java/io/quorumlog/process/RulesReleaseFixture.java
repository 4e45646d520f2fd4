package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A release from 0.7 on shares a cluster with this version until the level rises, and its keys, rules, rates, backups and CLI keep working.
 * {@code write_rules} in {@code scripts/old-version} shows what the archives hold.
 */
abstract class RulesReleaseFixture extends ReleaseFixture {
    private static final long RATE_SPAN_MS = Duration.ofDays(31).toMillis();

    @RegisterExtension
    final ProcessCluster target = new ProcessCluster(1);

    RulesReleaseFixture(final String commit, final int releasedLevel) {
        super(commit, releasedLevel);
    }

    /** Each leader continues the work of the one before it, whichever version that was. */
    final void upgradeAndDowngradeInRounds() throws IOException {
        startReleased();
        cluster.lead(2);
        run(
                2,
                "XGROUP CREATE orders ledger 0 MKSTREAM",
                "XGROUP POLICY orders ledger REDELIVER 600000",
                "XCFGSET later SCHEDULE at due REPLACEBY key",
                "XCFGSET rules SCHEDULE at runs REPLACEBY key");
        for (int id = 1; id <= 9; id++) {
            run(2, "XADD orders " + id + " f v");
        }
        beginRound(1);

        restart(1, Version.TODAY);
        cluster.lead(1);
        finishRound(1);
        beginRound(2);
        restart(2, Version.TODAY);
        restart(3, Version.TODAY);
        assertLevelWaitsForCommand();

        downgrade(1);
        cluster.lead(2);
        cluster.awaitAllFollow();
        assertHolds(call(cluster, 2, "LEVEL " + (releasedLevel + 1)), "member 1 supports only level " + releasedLevel);
        cluster.lead(1);
        finishRound(2);
        beginRound(3);

        restart(1, Version.TODAY);
        assertLevelWaitsForCommand();
        assertNextLevelEndsDowngrades(3);
        cluster.lead(3);
        finishRound(3);
        final List<Object> runs = list(call(cluster, 2, "XRANGE runs - +")).stream()
                .map(run -> element(run, 1))
                .toList();
        assertEquals(runs.stream().distinct().toList(), runs, "a rule runs once per due time");
    }

    /** Raises the rate by one job and takes that job, and schedules a key and a rule. */
    void beginRound(final int round) {
        run(2, "XGROUP RATE orders ledger " + round + " " + RATE_SPAN_MS, "XADD later * at +3600s key reminder");
        assertEquals(List.of(round + "-0"), read(cluster, 2, "orders"));
        try (RespClient client = cluster.client(2)) {
            assertEquals(round + "-0", client.call("XADD", "rules", round, "at", "every 1s", "key", "tick" + round));
        }
    }

    void finishRound(final int round) {
        assertEquals(0L, call(cluster, 2, "XACK orders ledger IFOWNER other " + round));
        assertEquals(1L, call(cluster, 2, "XACK orders ledger IFOWNER worker " + round));
        assertEquals(List.of(), read(cluster, 2, "orders"));

        assertEquals(1L, call(cluster, 2, "XLEN later"));
        run(2, "XADD later * at 0 key reminder");
        untilTrue("the replacement to move", () -> call(cluster, 2, "XLEN due").equals((long) round));
        assertEquals(0L, call(cluster, 2, "XLEN later"));

        awaitAnotherRun(cluster, "runs");
        assertEquals(1L, call(cluster, 2, "XCANCEL rules tick" + round));
    }

    private static void awaitAnotherRun(final ProcessCluster nodes, final String stream) {
        final long before = (Long) call(nodes, 1, "XLEN " + stream);
        untilTrue("another run in " + stream, () -> (Long) call(nodes, 1, "XLEN " + stream) > before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysRulesAndRatesOfTheReleaseAreContinued(final boolean raisesLevel) throws IOException {
        startOnArchiveAt(raisesLevel ? Level.NEWEST : releasedLevel);
        other.killAll();
        other.startAll();
        assertArchivedDataContinues(other);
    }

    @Test
    void backupOfTheReleaseRestoresWhole() throws IOException {
        restore(target, unpackBackup()).expect(0, "");
        target.startAll();
        assertArchivedDataContinues(target);
    }

    @Test
    void backupChainOfTheReleaseContinuesAtTheNewestLevel() throws IOException {
        startOnArchiveAt(Level.NEWEST);
        final String backup = unpackBackup();
        ToolRun.client(other, "", "backup", backup).expect(0, "000001-");
        restore(target, backup).expect(0, "");
        target.startAll();
        assertArchivedDataContinues(target);
    }

    private void startOnArchiveAt(final int level) throws IOException {
        Version.unpack(released.archive("rules"), other.directory());
        other.startAll();
        assertEquals(releasedLevel, other.figure(1, "level"));
        assertEquals("", other.status(1).get("level_rises_in_ms"));
        run(other, 1, "LEVEL " + level);
    }

    private String unpackBackup() throws IOException {
        Version.unpack(released.archive("rules-backup"), target.directory());
        return target.directory().resolve("backup").toString();
    }

    /** Only a checkpoint holds the state of {@code orders}, while that of {@code returns} is replayed from the log. */
    void assertArchivedDataContinues(final ProcessCluster nodes) {
        for (final String stream : List.of("orders", "returns")) {
            final String later = stream + ":later";
            assertEquals(List.of("1-0", "3-0"), ids(call(nodes, 1, "XRANGE " + later + " - +")));
            assertEquals(0L, call(nodes, 1, "XCANCEL " + later + " canceled"));
            assertEquals(1L, call(nodes, 1, "XCANCEL " + later + " replaced"));
            run(nodes, 1, "XADD " + later + " EARLIEST 5 at 4102444800009 key kept");
            assertEquals(List.of(List.of("5-0", 4102444800000L)), call(nodes, 1, "XINFO SCHEDULED " + later + " 9"));

            awaitAnotherRun(nodes, stream + ":runs");
            assertEquals(1L, call(nodes, 1, "XCANCEL " + stream + ":rules tick"));
            final Object report = element(call(nodes, 1, "XINFO SCHEDULED " + stream + ":rules 9"), 0);
            assertHolds(Instant.ofEpochMilli((Long) element(report, 1)), "07-01T07:00");

            assertRateHolds(nodes, stream);
        }
    }

    /** The group used up its rate just after its first message was added. Outside that span, it may deliver one more. */
    private static void assertRateHolds(final ProcessCluster nodes, final String stream) {
        assertHolds(call(nodes, 1, "XINFO WAITING " + stream + " ledger FULL"), "rate, 1, rate-ms, " + RATE_SPAN_MS);
        final String firstId =
                (String) ids(call(nodes, 1, "XRANGE " + stream + " - +")).get(0);
        final int delivered = read(nodes, 1, stream).size();
        final long ageMs = System.currentTimeMillis() - Long.parseLong(firstId.split("-", -1)[0]);
        final int allowed = ageMs >= 0 && ageMs < RATE_SPAN_MS ? 0 : 1;
        assertTrue(delivered <= allowed, delivered + " deliveries after " + ageMs + " ms");
        run(nodes, 1, "XGROUP RATE " + stream + " ledger OFF");
        assertEquals(4 - delivered, read(nodes, 1, stream).size());
    }

    @Test
    void cliOfTheReleaseRaisesTheLevelAndManagesQueuesThere() throws IOException {
        startOnArchiveAt(releasedLevel);
        cli("level " + Level.NEWEST, "");
        cli("status", "level:" + Level.NEWEST);
        cli("queue create mail --scheduled --rate 10/1s", "REPLACEBY");
        cli("queue create mail --scheduled --rate 10/1s", "the queue has these settings already");
        cli("xadd mail:scheduled 1 job-at +3600s job-key reminder", "1-0");
        cli("queue scheduled mail", "reminder");
        cli("queue list", "mail\tworkers");

        final String backup = target.directory().resolve("backup").toString();
        releasedCli(other, "backup", backup).expect(0, "");
        restore(target, backup).expect(0, "");
        target.startAll();
        assertEquals(1L, call(target, 1, "XCANCEL mail:scheduled reminder"));
    }

    private void cli(final String command, final String text) throws IOException {
        releasedCli(other, command.split(" ", -1)).expect(0, text);
    }
}
