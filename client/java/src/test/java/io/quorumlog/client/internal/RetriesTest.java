package io.quorumlog.client.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class RetriesTest {
    private final CallTime time = CallTime.of(Duration.ofDays(1), false);
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void asksOnceAboutEachResultAndRepeatsOnlyWithPermission() {
        final List<Integer> asked = new ArrayList<>();

        assertEquals(3, Retries.BRISK.run(time, attempts::incrementAndGet, last -> asked.add(last) && last < 3));

        assertEquals(List.of(1, 2, 3), asked);
        assertEquals(3, attempts.get());
    }

    @Test
    void onlyTheFirstAttemptCanFollowTheDeadline() {
        final CallTime over = CallTime.until(System.nanoTime());

        assertEquals(1, Retries.BRISK.run(over, attempts::incrementAndGet, last -> last < 3));
        assertEquals(0, Retries.BRISK.resume(0, over, attempts::incrementAndGet, last -> last < 3));
    }

    @Test
    void interruptEndsTheRepeatsAndStaysSet() {
        Thread.currentThread().interrupt();

        final int result = Retries.BRISK.run(time, attempts::incrementAndGet, last -> last < 3);

        assertTrue(Thread.interrupted());
        assertEquals(1, result);
    }

    @ParameterizedTest
    @CsvSource({"BRISK, 0, 0", "BRISK, 1, 25", "BRISK, 1000, 200", "SPARING, 4, 100", "SPARING, 1000, 500"})
    void pausesGrowUpToALimit(final Retries retries, final long failures, final long mostMs) {
        final long mostNs = MILLISECONDS.toNanos(mostMs);
        for (int i = 0; i < 100; i++) {
            final long pauseNs = retries.pauseNs(failures);
            assertEquals(Math.clamp(pauseNs, mostNs / 2, mostNs), pauseNs);
        }
    }
}
