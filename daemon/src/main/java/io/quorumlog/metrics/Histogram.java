package io.quorumlog.metrics;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/**
 * Counts durations by their length. One thread writes; any thread may {@link #copy}. Recording neither allocates nor
 * waits for anybody.
 */
public final class Histogram {
    /** Upper bounds of the buckets, 1-2-5 from 50 µs to 10 s; one more bucket has what is longer. */
    private static final long[] BOUNDS_NS = {
        50_000,
        100_000,
        200_000,
        500_000,
        1_000_000,
        2_000_000,
        5_000_000,
        10_000_000,
        20_000_000,
        50_000_000,
        100_000_000,
        200_000_000,
        500_000_000,
        1_000_000_000,
        2_000_000_000,
        5_000_000_000L,
        10_000_000_000L
    };

    private static final double SECONDS = 1e-9;
    private static final VarHandle COUNTS = MethodHandles.arrayElementVarHandle(long[].class);
    private static final VarHandle SUM = sumHandle();

    private final long[] counts = new long[BOUNDS_NS.length + 1];
    /** In seconds: nanoseconds of all entries in flight would overflow a long within days. */
    private double sumSeconds;

    private static VarHandle sumHandle() {
        try {
            return MethodHandles.lookup().findVarHandle(Histogram.class, "sumSeconds", double.class);
        } catch (final ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** So many things took this long each. The writer's thread only. */
    public void record(final long ns, final long times) {
        int bucket = 0;
        while (bucket < BOUNDS_NS.length && ns > BOUNDS_NS[bucket]) {
            bucket++;
        }
        // Opaque writes cost as much as plain ones, and whoever copies sees each of them whole and in the end.
        COUNTS.setOpaque(counts, bucket, counts[bucket] + times);
        SUM.setOpaque(this, sumSeconds + ns * SECONDS * times);
    }

    /** The counts as they are now. Any thread; the sum may be ahead of them, or behind, by what is just recorded. */
    public Copy copy() {
        final long[] copied = new long[counts.length];
        for (int i = 0; i < copied.length; i++) {
            copied[i] = (long) COUNTS.getOpaque(counts, i);
        }
        return new Copy(copied, (double) SUM.getOpaque(this));
    }

    /** The upper bound of each bucket in seconds. The last one is infinite. */
    static double[] boundsSeconds() {
        final DoubleStream finite = LongStream.of(BOUNDS_NS).mapToDouble(ns -> ns / 1e9);
        return DoubleStream.concat(finite, DoubleStream.of(Double.POSITIVE_INFINITY))
                .toArray();
    }

    /**
     * A histogram at one moment.
     *
     * @param counts of each bucket by itself; the last has what is longer than all bounds
     */
    public record Copy(long[] counts, double sumSeconds) {
        /** How many were recorded. */
        public long count() {
            long count = 0;
            for (final long each : counts) {
                count += each;
            }
            return count;
        }
    }
}
