package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The window on a simulated clock. {@link SlowLineTest} checks that the client obeys it. */
final class SendWindowTest {
    private static final int FRAME_BYTES = 4_000;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NS = SECOND_NS;

    private final SendWindow window = new SendWindow(TIMEOUT_NS);
    /** The window ignores slow answers to appends that were sent before its creation. */
    private final long startNs = System.nanoTime() + 1;

    /** Those in flight become uncertain. On the slowest line, even the minimum window takes half of the timeout. */
    @ParameterizedTest
    @CsvSource({"125000, 15", "500000, 1", "50000000, 1"})
    void saturatedLineHasFewAppendsInFlightAtTheDeadline(long bytesPerS, int maxInFlight) {
        long frameNs = FRAME_BYTES * SECOND_NS / bytesPerS;
        Deque<Long> inFlight = new ArrayDeque<>();

        send(inFlight, 0);
        for (long elapsedNs = frameNs; elapsedNs < TIMEOUT_NS; elapsedNs += frameNs) {
            window.onAnswer(FRAME_BYTES, inFlight.remove(), startNs + elapsedNs);
            send(inFlight, elapsedNs);
            assertTrue(
                    window.bytes() <= Math.max(2 * SendWindow.LEAST_BYTES, bytesPerS / 4), window.bytes() + " bytes");
        }

        assertTrue(inFlight.size() <= maxInFlight, inFlight.size() + " in flight");
    }

    /** Sends as {@link AppendLink} does, and records when. */
    private void send(Deque<Long> inFlight, long elapsedNs) {
        while (inFlight.isEmpty()
                || ((inFlight.size() + 1L) * FRAME_BYTES <= window.bytes()
                        && TIMEOUT_NS - elapsedNs > window.longestAnswerNs())) {
            inFlight.add(startNs + elapsedNs);
        }
    }

    @Test
    void stallShrinksTheWindowOnceForAllAppendsInFlight() {
        for (int i = 0; i < 100; i++) {
            window.onAnswer(FRAME_BYTES, startNs, startNs + 1);
        }
        long grown = SendWindow.LEAST_BYTES + 100L * FRAME_BYTES;
        assertEquals(grown, window.bytes());

        for (int i = 0; i < 100; i++) {
            window.onAnswer(FRAME_BYTES, startNs + 1, startNs + 1 + TIMEOUT_NS / 4);
        }

        assertEquals(grown / 2, window.bytes());
    }

    @Test
    void windowNeverFallsBelowItsMinimum() {
        window.onAnswer(FRAME_BYTES, startNs, startNs + TIMEOUT_NS);

        assertEquals(SendWindow.LEAST_BYTES, window.bytes());
    }
}
