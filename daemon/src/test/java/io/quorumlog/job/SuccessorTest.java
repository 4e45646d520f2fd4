package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBADD … AFTER}, with which a handler submits its own key. */
class SuccessorTest extends TrackedQueueFixture {
    private static String after(final String job) {
        return "AFTER " + serial(job) + " FIELDS f v";
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "retrying"})
    void startedJobHoldsItsKeyOnlyAgainstOthers(final String state) {
        final String job = jobIn(state, "k");
        assertEquals("0 " + serial(job), ask("XJOBADD q k FIELDS f v"));
        assertEquals("0 " + serial(job), ask("XJOBADD q k " + after("1:k")));

        final String successor = submit("k", "AT +1h " + after(job));
        assertEquals("scheduled", state(successor));
        assertEquals(state, state(job));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduled", "ready"})
    void waitingJobHoldsItsKeyAgainstALateHandler(final String state) {
        final String job = jobIn(state, "k");
        assertEquals("0 " + serial(job), ask("XJOBADD q k " + after(job)));
    }

    @Test
    void retryAddsNothingWhileTheSuccessorIsUnfinished() {
        final String job = jobIn("running", "k");
        final String duplicate = "0 " + serial(submit("k", after(job)));
        assertEquals(duplicate, ask("XJOBADD q k " + after(job)));
        final String message = take();
        assertEquals(duplicate, ask("XJOBADD q k " + after(job)));
        run("XNACK q g FAIL IDS 1 " + message + " DELAY " + HOUR_MS);
        assertEquals(duplicate, ask("XJOBADD q k " + after(job)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "UNTIL STARTED ", "REPLACE ", "IDMP p 1 "})
    void canceledJobGetsNoSuccessor(final String options) {
        final String job = jobIn("running", "k");
        run("XJOBCANCEL q " + job + " running");
        assertEquals("0 " + serial(job), ask("XJOBADD q k AT +1h " + options + after(job)));
        assertEquals("canceled", state("key:k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"done", "running", "scheduled"})
    void canceledJobGetsNoSuccessorAfterItsKeyWasReused(final String state) {
        final String job = jobIn("running", "k");
        run("XJOBCANCEL q " + job + " running");
        final String later = jobIn(state, "k");
        assertEquals("0 " + serial(job), ask("XJOBADD q k " + after(job)));
        assertEquals("0 " + serial(job), ask("XJOBADD q k REPLACE " + after(job)));
        assertEquals(state, state(later));
        assertEquals(state, state("key:k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"done", "dead", "unknown"})
    void jobThatHasEndedOtherwiseGetsItsSuccessor(final String state) {
        final String job = jobIn(state, "k");
        run("XJOBCANCEL q " + submit("k", after(job)));
        assertEquals("ready", state(submit("k", after(job))));
    }

    @Test
    void needsOneSerial() {
        assertRefused("ERR", "AFTER", "XJOBADD q k AFTER 0 FIELDS");
        assertRefused("ERR", "syntax", "XJOBADD q k AFTER 1 AFTER 2 FIELDS");
    }
}
