package io.quorumlog.jobs.internal.values;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.jobs.JobFailure;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReasonsTest {
    private static final String REFUSED = "java.io.IOException: refused";

    private final IOException cause = new IOException("refused");

    private static final class UnprintableException extends Exception {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new IllegalStateException();
        }
    }

    @Test
    void rootCauseIsNamedOnce() {
        assertEquals(REFUSED, Reasons.of(cause));
        assertEquals("java.lang.Error: a; caused by " + REFUSED, Reasons.of(new Error("a", new Error("b", cause))));
        assertEquals("java.lang.Error: " + REFUSED, Reasons.of(new Error(cause)));
    }

    @Test
    void messageIsShortenedOnlyIfTheCauseNeedsTheRoom() {
        assertEquals(
                "java.lang.Error: " + "€".repeat(183) + "...; caused by " + REFUSED,
                Reasons.of(new Error("€".repeat(500) + cause, cause)));
        assertEquals(
                "java.lang.Error: " + "a".repeat(500) + "; caused by " + REFUSED,
                Reasons.of(new Error("a".repeat(500), cause)));
        assertEquals("java.lang.Error: " + "a".repeat(1004) + "...", Reasons.of(new Error("a".repeat(9000))));
    }

    @Test
    void cycleOfCausesEnds() {
        cause.initCause(new IOException("refused", cause));
        assertEquals(REFUSED, Reasons.of(cause));
    }

    @Test
    void typeStandsInForAMissingMessage() {
        assertEquals(UnprintableException.class.getName(), Reasons.of(new UnprintableException()));
        assertEquals("io.quorumlog.jobs.JobFailure: ", Reasons.of(JobFailure.reject("")));
        assertEquals("never", Reasons.of(JobFailure.reject("never")));
    }
}
