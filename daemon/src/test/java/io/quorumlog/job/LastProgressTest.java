package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tracked job's last progress, which the next attempt can use as a checkpoint. */
class LastProgressTest extends TrackedQueueFixture {
    private String jobWithProgress() {
        final String job = jobIn("running", "k");
        assertEquals("1", ask("XJOBPROGRESS q g c " + messageId(job) + " half"));
        return job;
    }

    private void assertOnlyLastProgress(final String state, final String job) {
        assertEquals(state, state(job));
        assertEquals("half", full(job).text("last-progress"));
        assertFalse(full(job).has("progress"));
        assertFalse(brief(job).has("last-progress"));
    }

    @Test
    void itOutlivesRetriesDeathAndRequeuing() {
        final String job = jobWithProgress();
        run("XNACK q g FAIL IDS 1 " + messageId(job) + " DELAY " + HOUR_MS);
        assertOnlyLastProgress("retrying", job);
        run("XJOBRETRY q " + job);
        failFinally(take());
        member.restart();
        assertOnlyLastProgress("dead", job);

        run("XJOBCANCEL q " + submit("k"), "XJOBRETRY q " + job);
        assertOnlyLastProgress("ready", job);
        final String id = take();
        assertOnlyLastProgress("running", job);
        run("XJOBPROGRESS q g c " + id + " most");
        assertEquals("most most", full(job).text("progress") + " " + full(job).text("last-progress"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XJOBDONE q g #",
                "XJOBCANCEL q key:k running",
                "XNACK q g FAIL IDS 1 #;XJOBADD q k REPLACE RETRYING FIELDS",
                "XNACK q g FATAL IDS 1 #;XJOBRETRY q key:k;XJOBADD q k REPLACE FIELDS",
                "XNACK q g FATAL IDS 1 #;XJOBADD q k FIELDS"
            })
    void endedReplacedAndLaterJobsHaveNone(final String script) {
        runScript(script.replace("#", messageId(jobWithProgress())));
        assertFalse(full("key:k").has("last-progress"));
    }
}
