package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A job's failure records and its latest attempt follow it through its states. */
class JobHistoryTest extends FailureFixture {
    private String takeAs(final String worker) {
        return reply(READ.replace(" c ", " " + worker + " "))
                .at(0)
                .at(1)
                .at(0)
                .at(0)
                .text();
    }

    @Test
    void historyFollowsAJobThroughDeathAndRequeuingToItsOutcome() {
        final String job = submit("k");
        final String first = take();
        run("XNACK q g FAIL IDS 1 " + first + " REASON one STACK frames");
        run("XNACK q g FATAL IDS 1 " + takeAs("d") + " REASON two");
        final List<String> both = List.of("1 c one", "2 d two");
        for (final String reference : List.of(job, "key:k", brief(job).text("position"), first)) {
            assertEquals(both, history(reference), reference);
        }

        run("XJOBRETRY q " + job);
        assertEquals(both, history(job));
        assertEquals(List.of(), history(first));

        final String second = take();
        run("XNACK q g FAIL IDS 1 " + second + " REASON three");
        finish(take(), "r");
        assertEquals(List.of("1 c one", "2 d two", "1 c three"), history(job));
        assertEquals("frames", failures(job).get(0).text("stack"));
        assertEquals(second, fields(job).text("job-message"));

        submit("k");
        assertEquals(List.of(), history("key:k"));
        assertEquals(3, history(job).size());
        assertEquals(List.of(), history("key:unknown"));
    }

    @Test
    void plainDeadLetterNamesItsHistoryDespiteAFieldWithTheSameName() {
        run("XADD q 1 dead-letter-id 7-0");
        failFinally(take());
        final String letter = "dead:" + reply("XRANGE q:dead - +").at(0).at(0).text();
        assertEquals(List.of("1 c broken"), history(letter));

        run("XJOBRETRY q " + letter);

        assertEquals(List.of("1 c broken"), history(take()));
    }

    @Test
    void canceledJobKeepsItsHistoryButHasNoLatestAttempt() {
        final String job = jobIn("retrying", "k");

        run("XJOBCANCEL q " + job + " retrying");

        assertEquals(List.of("1 c busy"), history(job));
        assertFalse(full(job).has("worker") || fields(job).has("job-worker"));
    }

    @Test
    void fullRecordsHaveTheLatestAttemptAndTheLimit() {
        final long startMs = member.wallMs();
        final List<String> jobs = jobInEachState();
        member.idle(5);

        for (final String job : jobs) {
            final ParsedReply record = full(job);
            final String state = record.text("state");
            final boolean hasRun =
                    List.of("running", "retrying", "dead", "done").contains(state);
            assertEquals(hasRun ? "c" : "", record.has("worker") ? record.text("worker") : "", state);
            assertEquals(hasRun, record.has("started"), state);
            assertTrue(!hasRun || Math.abs(record.number("started") - startMs) < 1000, state);
            assertEquals(record.has("attempts"), record.has("max-attempts"), state);
            assertFalse(brief(job).has("worker") || brief(job).has("max-attempts"), state);
        }
        assertEquals(
                4,
                list("100 " + ALL_STATES).stream()
                        .filter(each -> each.has("worker"))
                        .count());
        assertFalse(fields("key:done").has("job-message"));
    }

    @Test
    void limitIsTheQueuesOrALowerOneThatWasReported() {
        policy("REDELIVER 1000");
        final String job = submit("k");
        assertEquals(3, full(job).number("max-attempts"));

        run("XNACK q g FAIL IDS 1 " + take() + " REASON boom ATTEMPTS 9");
        assertEquals(3, full(job).number("max-attempts"));

        run("XGROUP POLICY q g REDELIVER 1000 MAXDELIVER 20 DEADLETTER q:dead");
        take();
        member.idle(2);
        take();
        assertEquals(9, full(job).number("max-attempts"));
    }

    @Test
    void attemptWithoutARecordDoesNotShowThatOfAnEarlierOne() {
        policy("REDELIVER 1000");
        final String job = submit("k");
        run("XNACK q g FAIL IDS 1 " + take() + " REASON boom");
        final String id = takeAs("d");
        member.idle(2);
        assertEquals("retrying d", full(job).text("state") + " " + full(job).text("worker"));
        assertFalse(full(job).has("error"));

        run("XNACK q g FAIL IDS 1 " + id);
        assertFalse(full(job).has("worker"));

        run("XNACK q g FATAL IDS 1 " + take());
        assertEquals("dead", state(job));
        assertFalse(full(job).has("worker"));
    }

    @Test
    void timeoutAfterRequeuingDoesNotShowTheErrorOfTheSameAttemptBeforeIt() {
        policy("REDELIVER 1000");
        final String job = jobIn("dead", "k");
        run("XJOBRETRY q " + job);
        take();

        member.idle(2);

        assertEquals("retrying", state(job));
        assertFalse(full(job).has("error"));
    }
}
