package io.quorumlog.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class TickTimerTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final TickTimer timer = new TickTimer();

    private boolean isDue(final long ticks, final long second) {
        return timer.poll(INTERVAL, ticks, SECONDS.toNanos(second));
    }

    @Test
    void outageCountsAsOneTick() {
        assertFalse(isDue(0, 0));
        assertTrue(isDue(0, 1000));

        assertFalse(isDue(1, 1001));
        assertFalse(isDue(1, 1010));
        assertTrue(isDue(1, 1011));
    }

    @Test
    void timeWithoutAnIntervalDoesNotCount() {
        assertFalse(isDue(0, 0));
        assertFalse(timer.poll(null, 0, SECONDS.toNanos(5)));

        assertFalse(isDue(0, 100));
        assertTrue(isDue(0, 110));
    }

    @Test
    void tickThatDoesNotArriveIsProposedAgainAfterAPause() {
        assertFalse(isDue(0, 0));
        assertTrue(isDue(0, 10));

        assertFalse(isDue(0, 10));
        assertTrue(isDue(0, 11));
    }
}
