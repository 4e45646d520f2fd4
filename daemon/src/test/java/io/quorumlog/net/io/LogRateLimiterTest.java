package io.quorumlog.net.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
    @Test
    void fewLinesPassAtOnceThenOneAnIntervalAndTheRestIsCounted() {
        final LogRateLimiter throttle = new LogRateLimiter(2, 100);

        assertTrue(throttle.permits(-1_000));
        assertTrue(throttle.permits(-1_000));
        assertFalse(throttle.permits(-950));
        assertFalse(throttle.permits(-901));
        assertTrue(throttle.permits(-900));
        assertEquals(" (similar messages suppressed: 2)", throttle.omitted());
        assertEquals("", throttle.omitted());
        assertFalse(throttle.permits(-899));
        assertTrue(throttle.permits(1_000_000));
        assertTrue(throttle.permits(1_000_000));
        assertFalse(throttle.permits(1_000_000));
    }
}
