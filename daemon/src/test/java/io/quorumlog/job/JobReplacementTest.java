package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBADD … REPLACE}. */
class JobReplacementTest extends TrackedQueueFixture {
    @ParameterizedTest
    @CsvSource({
        "ready, FIELDS, ready",
        "ready, AT +2h FIELDS, scheduled",
        "scheduled, FIELDS, ready",
        "scheduled, AT +2h FIELDS, scheduled"
    })
    void holderKeepsItsIdAndNothingElseRemains(final String before, final String arguments, final String after) {
        final String job = jobIn(before, "k");
        final long submitted = brief(job).number("submitted");
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE " + arguments + " other new"));

        assertEquals(after, state(job));
        assertEquals(submitted, brief(job).number("submitted"));
        assertEquals("new", fields(job).text("other"));
        assertFalse(fields(job).has("f"));
        assertEquals(1, member.number("XLEN q") + member.number("XLEN q:later") + member.number("XLEN q:out"));
        assertEquals(1, trackedJobs());
    }

    @Test
    void replacedJobRunsOnceAtItsLatestTime() {
        final String job = submit("k", "AT +2s FIELDS f old");
        run("XJOBADD q k REPLACE AT +4s FIELDS f new");
        member.idle(3);
        assertEquals("", ask(READ));
        member.idle(2);
        finish(take(), "r");
        assertEquals("new", fields(job).text("field:f"));
        assertEquals("", ask(READ));
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "dead", "done", "canceled"})
    void jobThatHasStartedGetsOneSuccessor(final String state) {
        final String first = jobIn(state, "k");
        final String record = full(first).text();
        final String second = submit("k", "REPLACE FIELDS f new");

        assertEquals("2 " + serial(second), ask("XJOBADD q k REPLACE FIELDS f newest"));
        assertEquals(record, full(first).text());
    }

    @Test
    void replacedJobGoesToTheBack() {
        run("XJOBADD q a FIELDS", "XJOBADD q b FIELDS", "XJOBADD q a REPLACE FIELDS");
        assertEquals(List.of(messageId("key:b"), messageId("key:a")), List.of(take(), take()));
    }

    @Test
    void jobThatWaitsForItsOrderingValueQueuesLastForTheNewOne() {
        policy("REDELIVER 600000 ORDERBY user");
        List.of("a1", "a2", "a3", "b1", "b2").forEach(key -> submit(key, "FIELDS user " + key.charAt(0)));
        run(READ, READ, READ);
        assertEquals("ready", state("key:a2"));
        assertEquals("2", reply("XJOBADD q a2 REPLACE FIELDS user b").at(0).text());

        assertSuccessor("a1", "a3");
        assertSuccessor("b1", "b2");
        assertSuccessor("b2", "a2");
    }

    private void assertSuccessor(final String running, final String next) {
        assertEquals("", ask(READ));
        finish(messageId("key:" + running), "r");
        assertEquals(messageId("key:" + next), take());
    }

    @Test
    void orderingByKeyKeepsASuccessorAfterTheRetryOfItsPredecessor() {
        policy("REDELIVER 600000 ORDERBY job-key");
        final String first = jobIn("retrying", "k");
        final String second = submit("k", "UNTIL STARTED FIELDS");
        assertEquals("", ask(READ));

        run("XJOBRETRY q " + first);
        finish(take(), "r");
        assertEquals("done", state(first));
        assertEquals(messageId(second), take());
    }

    @Test
    void withSeveralGroupsOnlyAScheduledJobCanBeReplaced() {
        run("XGROUP CREATE q other 0");
        final String job = jobIn("scheduled", "k");
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE FIELDS f second"));
        member.assertError("ERR shared", "XJOBADD q k REPLACE FIELDS f third");
        assertEquals("second", fields(job).text("f"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ready", "scheduled"})
    void refusalLeavesTheOldJob(final String state) {
        member.maxEntryBytes = 4096;
        member.restart();
        final String job = jobIn(state, "k");
        final String record = full(job).text();

        member.assertError("ERR", "XJOBADD q k REPLACE AT soon FIELDS");
        member.assertError("TOOBIG", "XJOBADD q k REPLACE FIELDS f " + "v".repeat(4050));
        member.assertError("TOOBIG", "XJOBADD q k REPLACE AT +1h FIELDS f " + "v".repeat(4050));
        assertEquals(record, full(job).text());
    }
}
