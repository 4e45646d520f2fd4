package io.quorumlog.metrics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class HistogramTest {
    private final Histogram histogram = new Histogram();

    @Test
    void durationIsInTheBucketWhoseBoundItDoesNotExceed() {
        histogram.record(0, 1);
        histogram.record(50_000, 1);
        histogram.record(50_001, 1);
        histogram.record(10_000_000_000L, 1);
        histogram.record(10_000_000_001L, 1);

        final long[] expected = new long[18];
        expected[0] = 2;
        expected[1] = 1;
        expected[16] = 1;
        expected[17] = 1;
        assertArrayEquals(expected, histogram.copy().counts());
    }

    @Test
    void timesCountInNumberAndSum() {
        histogram.record(2_000_000, 3);
        histogram.record(500_000, 2);

        assertEquals(5, histogram.copy().count());
        assertEquals(0.007, histogram.copy().sumSeconds(), 1e-12);
    }

    @Test
    void copyDoesNotChangeAnyMore() {
        final Histogram.Copy before = histogram.copy();

        histogram.record(1, 1);

        assertEquals(0, before.count());
    }

    @Test
    void sumBearsAThousandYearsOfEntriesInFlight() {
        final long tenSeconds = 10_000_000_000L;

        histogram.record(tenSeconds, 1_000_000_000_000L);

        assertEquals(1e13, histogram.copy().sumSeconds(), 1);
    }

    @Test
    void boundsAreRoundNumbersOfSeconds() {
        assertEquals(
                "[5.0E-5, 1.0E-4, 2.0E-4, 5.0E-4, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, Infinity]",
                Arrays.toString(Histogram.boundsSeconds()));
    }
}
