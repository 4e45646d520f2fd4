package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static io.quorumlog.process.Requests.assertHolds;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.element;
import static io.quorumlog.process.Requests.ids;
import static io.quorumlog.process.Requests.read;
import static io.quorumlog.process.Requests.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Continues the stored keys, recurring rules and rate limits of a sole member. */
final class StoredRules {
    private static final long RATE_SPAN_MS = Duration.ofDays(31).toMillis();

    private StoredRules() {}

    /** See {@code use_rules} in {@code scripts/old-version}. */
    static void assertKeysRulesAndRateContinue(ProcessCluster nodes, String stream) {
        String later = stream + ":later";
        assertEquals(List.of("1-0", "3-0"), ids(call(nodes, 1, "XRANGE " + later + " - +")));
        assertEquals(0L, call(nodes, 1, "XCANCEL " + later + " canceled"));
        assertEquals(1L, call(nodes, 1, "XCANCEL " + later + " replaced"));
        run(nodes, 1, "XADD " + later + " EARLIEST 5 at 4102444800009 key kept");
        assertEquals(List.of(List.of("5-0", 4102444800000L)), call(nodes, 1, "XINFO SCHEDULED " + later + " 9"));

        awaitAnotherRun(nodes, stream + ":runs");
        assertEquals(1L, call(nodes, 1, "XCANCEL " + stream + ":rules tick"));
        Object report = element(call(nodes, 1, "XINFO SCHEDULED " + stream + ":rules 9"), 0);
        assertHolds(Instant.ofEpochMilli((Long) element(report, 1)), "07-01T07:00");

        assertRateHolds(nodes, stream);
    }

    private static void awaitAnotherRun(ProcessCluster nodes, String stream) {
        long before = (Long) call(nodes, 1, "XLEN " + stream);
        untilTrue("another run in " + stream, () -> (Long) call(nodes, 1, "XLEN " + stream) > before);
    }

    /** The group used up its rate just after its first message was added. Outside that span, it may deliver one more. */
    private static void assertRateHolds(ProcessCluster nodes, String stream) {
        assertHolds(call(nodes, 1, "XINFO WAITING " + stream + " ledger FULL"), "rate, 1, rate-ms, " + RATE_SPAN_MS);
        String firstId =
                (String) ids(call(nodes, 1, "XRANGE " + stream + " - +")).get(0);
        int delivered = read(nodes, 1, stream).size();
        long ageMs = System.currentTimeMillis() - Long.parseLong(firstId.split("-", -1)[0]);
        int allowed = ageMs >= 0 && ageMs < RATE_SPAN_MS ? 0 : 1;
        assertTrue(delivered <= allowed, delivered + " deliveries after " + ageMs + " ms");
        run(nodes, 1, "XGROUP RATE " + stream + " ledger OFF");
        assertEquals(4 - delivered, read(nodes, 1, stream).size());
    }

    /** See {@code use_skipped_runs} in {@code scripts/old-version}. */
    static void assertSkipsAndIsolationContinue(ProcessCluster nodes, String stream) {
        assertRulesRememberTheirRuns(nodes, stream + ":modes", stream + ":slow");
        long nextYearMs = (Long) element(rule(nodes, stream + ":cron", "yearly"), 1);
        assertHolds(Instant.ofEpochMilli(nextYearMs), "01-01T00:00");
        assertEquals(List.of("2-0"), read(nodes, 1, stream + ":unordered"));
        assertEquals(List.of("2-0", "3-0"), readWith("SKIPISOLATED", nodes, stream + ":isolated"));
        assertEquals(List.of("1-0"), readWith("ISOLATED", nodes, stream + ":isolated"));
    }

    private static void assertRulesRememberTheirRuns(ProcessCluster nodes, String rules, String runs) {
        awaitAnotherSkip(nodes, rules, "unfinished");
        awaitAnotherSkip(nodes, rules, "waiting");
        List<Object> ids = ids(call(nodes, 1, "XRANGE " + runs + " - +"));
        assertEquals(2, ids.size());

        assertEquals(List.of(ids.get(1)), read(nodes, 1, runs));
        assertEquals(1L, call(nodes, 1, "XACK " + runs + " ledger " + ids.get(0)));
        untilTrue(
                "both rules to run again", () -> call(nodes, 1, "XLEN " + runs).equals(4L));
    }

    private static void awaitAnotherSkip(ProcessCluster nodes, String rules, String key) {
        long before = (Long) element(rule(nodes, rules, key), 2);
        untilTrue("another skipped run of " + key, () -> (Long) element(rule(nodes, rules, key), 2) > before);
    }

    /** Returns a rule's ID, its next time, and the number of its skipped runs. */
    private static Object rule(ProcessCluster nodes, String rules, String key) {
        return element(call(nodes, 1, "XINFO SCHEDULED " + rules + " KEY " + key + " FULL"), 0);
    }

    private static List<Object> readWith(String option, ProcessCluster nodes, String stream) {
        Object reply = call(nodes, 1, "XREADGROUP GROUP ledger worker " + option + " STREAMS " + stream + " >");
        return ids(element(element(reply, 0), 1));
    }
}
