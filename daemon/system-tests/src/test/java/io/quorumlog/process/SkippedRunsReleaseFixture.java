package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;

/**
 * A release from 0.8 on also has skipped runs, UNORDERED groups and isolated messages. {@code use_format_10} in {@code scripts/old-version}
 * shows what they add to the archives.
 */
abstract class SkippedRunsReleaseFixture extends RulesReleaseFixture {
    SkippedRunsReleaseFixture(final String commit, final int releasedLevel) {
        super(commit, releasedLevel);
    }

    /** Also leaves a rule whose run waits, and an UNORDERED group whose first job has failed. */
    @Override
    void beginRound(final int round) {
        super.beginRound(round);
        run(2, "XGROUP CREATE slow ledger 0 MKSTREAM", "XCFGSET modes SCHEDULE at slow REPLACEBY key");
        try (RespClient client = cluster.client(2)) {
            assertEquals("1-0", client.call("XADD", "modes", 1, "at", "every 1s skip-if-waiting", "key", "waiting"));
        }
        run(
                2,
                "XADD unordered 1 f v",
                "XADD unordered 2 f v",
                "XADD unordered 3 f v",
                "XGROUP CREATE unordered ledger 0",
                "XGROUP POLICY unordered ledger REDELIVER 600000 BACKOFF 1200000 MAXPENDING 1 UNORDERED",
                "XREADGROUP GROUP ledger worker STREAMS unordered >",
                "XNACK unordered ledger FAIL IDS 1 1");
        untilTrue("the first run", () -> call(cluster, 2, "XLEN slow").equals(1L));
    }

    @Override
    void finishRound(final int round) {
        super.finishRound(round);
        awaitAnotherSkip(cluster, "modes", "waiting");
        assertEquals(1L, call(cluster, 2, "XLEN slow"));
        assertEquals(List.of("2-0"), read(cluster, 2, "unordered"));
        run(2, "DEL modes slow unordered");
    }

    @Override
    void assertArchivedDataContinues(final ProcessCluster nodes) {
        super.assertArchivedDataContinues(nodes);
        for (final String stream : List.of("orders", "returns")) {
            assertRulesRememberTheirRuns(nodes, stream + ":modes", stream + ":slow");
            final long nextYearMs = (Long) element(rule(nodes, stream + ":cron", "yearly"), 1);
            assertHolds(Instant.ofEpochMilli(nextYearMs), "01-01T00:00");
            assertEquals(List.of("2-0"), read(nodes, 1, stream + ":unordered"));
            assertEquals(List.of("2-0", "3-0"), readWith("SKIPISOLATED", nodes, stream + ":isolated"));
            assertEquals(List.of("1-0"), readWith("ISOLATED", nodes, stream + ":isolated"));
        }
    }

    private static void assertRulesRememberTheirRuns(
            final ProcessCluster nodes, final String rules, final String runs) {
        awaitAnotherSkip(nodes, rules, "unfinished");
        awaitAnotherSkip(nodes, rules, "waiting");
        final List<Object> ids = ids(call(nodes, 1, "XRANGE " + runs + " - +"));
        assertEquals(2, ids.size());

        assertEquals(List.of(ids.get(1)), read(nodes, 1, runs));
        assertEquals(1L, call(nodes, 1, "XACK " + runs + " ledger " + ids.get(0)));
        untilTrue(
                "both rules to run again", () -> call(nodes, 1, "XLEN " + runs).equals(4L));
    }

    private static void awaitAnotherSkip(final ProcessCluster nodes, final String rules, final String key) {
        final long before = (Long) element(rule(nodes, rules, key), 2);
        untilTrue("another skipped run of " + key, () -> (Long) element(rule(nodes, rules, key), 2) > before);
    }

    /** Returns a rule's ID, its next time, and the number of its skipped runs. */
    private static Object rule(final ProcessCluster nodes, final String rules, final String key) {
        return element(call(nodes, 1, "XINFO SCHEDULED " + rules + " KEY " + key + " FULL"), 0);
    }

    private static List<Object> readWith(final String option, final ProcessCluster nodes, final String stream) {
        final Object reply = call(nodes, 1, "XREADGROUP GROUP ledger worker " + option + " STREAMS " + stream + " >");
        return ids(element(element(reply, 0), 1));
    }
}
