package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.table.RowKind;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that {@code XJOBADD … REPLACE} has passed over may finish its attempt, but gets no other. */
@NullMarked
class SupersededJobTest extends TrackedQueueFixture {
    private static final String REPLACE = "REPLACE RETRYING FIELDS price ";
    private static final String REPLACE_LATER = "REPLACE RETRYING AT +1h FIELDS price ";

    private String old = "";
    private String oldMessage = "";

    private void startOldJob() {
        old = submit("k", REPLACE + 1);
        oldMessage = take();
    }

    private int marks() {
        return member.replica.table().rows().count(RowKind.SUPERSEDED_JOB.type);
    }

    private void assertOldJobIsCanceled() {
        assertEquals("canceled", state(old));
        assertEquals("1", fields(old).text("field:price"));
        assertEquals(0, member.number("XLEN q:dead"));
        assertEquals(0, marks());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FAIL IDS 1 # REASON busy",
                "FAIL IDS 1 # DELAY 3600000",
                "FAIL IDS 1 # RETRYCOUNT 0",
                "FAIL IDS 1 # RETRYCOUNT 3",
                "FATAL IDS 1 # REASON broken",
                "SILENT IDS 1 #",
                "SILENT IDS 1 # DELAY 3600000"
            })
    void failureReleaseOrPostponementCancelsIt(final String report) {
        startOldJob();
        final String successor = submit("k", REPLACE + 2);
        assertEquals("running", state(old));

        assertEquals("1", ask("XNACK q g " + report.replace("#", oldMessage)));
        assertOldJobIsCanceled();
        assertEquals(messageId(successor), take());
        assertEquals("", ask(READ));
        assertEquals("running", state("key:k"));
    }

    /** The leader can't cancel the job between the commands of a transaction. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "XNACK q g FAIL IDS 1 #;XREADGROUP GROUP g d STREAMS q >",
                "XNACK q g FAIL IDS 1 #;XCLAIM q g d 0 #",
                "XREADGROUP GROUP g d CLAIM 0 STREAMS q >",
                "XCLAIM q g d 0 #",
                "XCLAIM q g d 0 # JUSTID",
                "XAUTOCLAIM q g d 0 -",
                "XREADGROUP GROUP g c STREAMS q 0"
            })
    void noCommandDeliversItAgain(final String script) {
        policy("REDELIVER 2000");
        startOldJob();
        submit("k", REPLACE_LATER + 2);

        final String replies =
                exec(script.replace("#", oldMessage).split(";", -1)).text();
        assertFalse(replies.contains(oldMessage) || replies.startsWith("-"), replies);
        member.idle(3);
        assertOldJobIsCanceled();
    }

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP GROUP g c STREAMS q 0", "XREADGROUP GROUP g d CLAIM 0 STREAMS q >"})
    void withoutATimeoutItsRecoveryCancelsIt(final String recovery) {
        run("XGROUP POLICY q g MAXDELIVER 3 DEADLETTER q:dead");
        startOldJob();
        submit("k", REPLACE_LATER + 2);

        run(recovery);
        member.idle(1);
        assertOldJobIsCanceled();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void crashCancelsItAlsoAfterARestartAndInItsLastAttempt(final int attempts) {
        run("XGROUP POLICY q g REDELIVER 3000 MAXDELIVER " + attempts + " DEADLETTER q:dead");
        startOldJob();
        submit("k", REPLACE_LATER + 2);
        member.restart();
        assertEquals("running", state(old));

        member.idle(6);
        assertOldJobIsCanceled();
        assertEquals("0", ask("XJOBDONE q g " + oldMessage + " IFOWNER c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " JUSTID", " JUSTID IFOWNER c"})
    void itCanRenewAndSucceed(final String options) {
        policy("REDELIVER 1500");
        startOldJob();
        submit("k", REPLACE + 2);
        for (int i = 0; i < 3; i++) {
            member.idle(1);
            assertTrue(ask("XCLAIM q g c 0 " + oldMessage + options).startsWith(oldMessage));
        }

        finish(oldMessage, "stored");
        member.idle(1);
        assertEquals("done", state(old));
        assertEquals(0, marks());
    }

    @Test
    void underOrderingItsSuccessorWaitsOnlyForTheCurrentAttempt() {
        policy("REDELIVER 600000 ORDERBY job-key");
        startOldJob();
        final String successor = submit("k", REPLACE + 2);
        assertEquals("", ask(READ));

        run("XNACK q g FAIL IDS 1 " + oldMessage + " DELAY " + HOUR_MS);
        assertOldJobIsCanceled();
        assertEquals(messageId(successor), take());
    }

    @Test
    void replacementCancelsEveryRetryThatAlreadyWaits() {
        final List<String> waiting = List.of(jobIn("retrying", "k"), submit("k", "UNTIL STARTED FIELDS"));
        run("XNACK q g FAIL IDS 1 " + take() + " DELAY " + HOUR_MS);
        final String otherKey = jobIn("retrying", "other");

        submit("k", "REPLACE FIELDS");
        waiting.forEach(job -> assertEquals("canceled", state(job)));
        assertEquals("retrying", state(otherKey));
    }

    @Test
    void successorWithoutReplaceLeavesItsRetry() {
        startOldJob();
        submit("k", "UNTIL STARTED AT +1h FIELDS");
        run("XNACK q g FAIL IDS 1 " + oldMessage);
        assertEquals(oldMessage, take());
    }

    @Test
    void abortedReplacementLeavesItsRetry() {
        startOldJob();
        assertTrue(exec("XJOBADD q k " + REPLACE + 2, "XJOBADD missing k FIELDS")
                .text()
                .startsWith("-"));

        run("XNACK q g FAIL IDS 1 " + oldMessage);
        member.idle(1);
        assertEquals(oldMessage, take());
    }

    @Test
    void otherGroupStillGetsAndRetriesTheMessage() {
        run("XGROUP CREATE q audit 0", "XGROUP POLICY q audit REDELIVER 600000");
        startOldJob();
        run("XREADGROUP GROUP audit c STREAMS q >");
        submit("k", REPLACE_LATER + 2);

        run("XNACK q audit FAIL IDS 1 " + oldMessage, "XNACK q g FAIL IDS 1 " + oldMessage);
        assertOldJobIsCanceled();
        assertTrue(ask("XREADGROUP GROUP audit c STREAMS q >").contains("price 1"));
    }

    @Test
    void jobThatIsNoLongerTrackedIsRetried() {
        startOldJob();
        submit("k", REPLACE_LATER + 2);
        exec("XNACK q g FAIL IDS 1 " + oldMessage, READ, "XCFGSET q JOBS OFF");
        member.idle(1);
        assertEquals(oldMessage, take());
    }

    @Test
    void laterReplacementReachesAJobThatLevel12HasLeftWithoutAMark() {
        startOldJob();
        final String successor = submit("k", REPLACE + 2);
        member.clearRows(RowKind.SUPERSEDED_JOB);
        run("XNACK q g FAIL IDS 1 " + oldMessage + " DELAY " + HOUR_MS);
        assertEquals("retrying", state(old));

        member.restart();
        assertEquals("2 " + serial(successor), ask("XJOBADD q k " + REPLACE + 3));
        assertOldJobIsCanceled();
    }
}
