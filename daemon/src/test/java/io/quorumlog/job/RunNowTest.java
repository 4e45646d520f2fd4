package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code XJOBRETRY … NOW}, which adds a run of a recurring job. */
class RunNowTest extends TrackedQueueFixture {
    /** Registers the rule {@code r}, and returns its position. */
    private String register(final String rule) {
        return "scheduled:" + ask("XADD q:later * job-key r f v job-at " + rule.replace(' ', '\t'));
    }

    private String runNow(final String rule) {
        return ask("XJOBRETRY q " + rule + " NOW");
    }

    @Test
    void runHasThePresentTimeAndTheRuleKeepsItsNextOne() {
        final String rule = register("every 300d");
        final String record = full(rule).text();
        final long beforeMs = member.wallMs();
        assertEquals("1 scheduled", runNow(rule));

        final ParsedReply run = fields("queue:" + take());
        assertEquals("v", run.text("f"));
        final long timeMs = Long.parseLong(run.text("job-at"));
        assertTrue(timeMs >= beforeMs && timeMs <= member.wallMs(), run::text);
        assertEquals(record, full(rule).text());
        assertEquals("", ask(READ));
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1 scheduled, 1 scheduled",
        "skip-if-waiting, 0 overlap, 1 scheduled",
        "skip-if-unfinished, 0 overlap, 0 overlap"
    })
    void modeDecidesOnTheNextRun(final String mode, final String whileWaiting, final String whileRunning) {
        final String rule = register("every 300d " + mode);
        assertEquals("1 scheduled", runNow(rule));
        assertEquals(whileWaiting, runNow(rule));
        run("XREADGROUP GROUP g c STREAMS q >");
        member.restart();
        assertEquals(whileRunning, runNow(rule));

        run("XTRIM q MAXLEN 0");
        assertEquals("1 scheduled", runNow(rule));
    }

    @Test
    void regularAndExtraRunsSkipForEachOther() {
        final String rule = register("every 2s skip-if-waiting");
        member.idle(3);
        assertEquals("0 overlap", runNow(rule));

        run("XREADGROUP GROUP g c STREAMS q >", "XJOBRETRY q " + rule + " NOW");
        member.idle(5);
        assertEquals(2, member.number("XLEN q"));
    }

    @Test
    void ruleRunsOnlyWithTheOptionAndItsState() {
        final String rule = register("every 300d");
        assertEquals("0 recurring", ask("XJOBRETRY q " + rule));
        assertEquals("0 scheduled", ask("XJOBRETRY q " + rule + " NOW dead"));
        register("every 300d");
        assertEquals("0 unknown", runNow(rule));
        assertEquals(0, member.number("XLEN q"));
    }

    @Test
    void oneTimeJobStillMoves() {
        final String job = jobIn("scheduled", "k");
        assertEquals("1 scheduled", runNow(job));
        assertEquals("ready", state(job));
        assertEquals(0, member.number("XLEN q:later"));
    }

    @Test
    void faultyRuleDoesNotRunOrTakeAKey() {
        run("XCFGSET q:later SCHEDULE OFF REPLACEBY OFF");
        final String holder = register("every 300d");
        final String keyless = register("every 200d");
        final String invalid = "scheduled:" + ask("XADD q:later * job-key s job-at every\tday");
        run("XCFGSET q:later SCHEDULE job-at q REPLACEBY job-key");
        member.idle(1);

        assertRefused("ERR", "key of its own", "XJOBRETRY q " + keyless + " NOW");
        assertRefused("ERR", "needs a period", "XJOBRETRY q " + invalid + " NOW");
        assertEquals("1 scheduled", exec("XJOBRETRY q " + holder + " NOW").at(0).text());
        assertEquals(1, member.number("XLEN q"));
    }
}
