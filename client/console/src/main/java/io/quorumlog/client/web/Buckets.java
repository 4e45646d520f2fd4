package io.quorumlog.client.web;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;

/** A histogram of durations: by each upper bound in seconds, how many took no longer. */
final class Buckets {
    static final Buckets NONE = new Buckets();

    private static final double MICROS = 1e6;
    private static final double MICROS_PER_MS = 1000;

    private final NavigableMap<Double, Long> counts;

    private Buckets() {
        this(new TreeMap<>());
    }

    /** @param counts not copied. */
    Buckets(NavigableMap<Double, Long> counts) {
        this.counts = counts;
    }

    long total() {
        return counts.isEmpty() ? 0 : counts.lastEntry().getValue();
    }

    /** What was counted since an earlier state of the same histogram; all, if the node has begun anew in between. */
    Buckets since(Buckets earlier) {
        return earlier.total() > total() ? this : combined(earlier, (mine, others) -> mine - others);
    }

    Buckets plus(Buckets other) {
        return total() == 0 ? other : combined(other, Long::sum);
    }

    private Buckets combined(Buckets other, LongBinaryOperator operator) {
        NavigableMap<Double, Long> combined = new TreeMap<>();
        counts.forEach((bound, count) ->
                combined.put(bound, operator.applyAsLong(count, other.counts.getOrDefault(bound, 0L))));
        return new Buckets(combined);
    }

    /**
     * The duration in milliseconds, to the microsecond, that so large a part did not exceed; null if nothing was
     * counted. Within a bucket durations are taken as spread evenly, as Prometheus does it.
     */
    Double quantileMs(double part) {
        double wanted = part * total();
        double below = 0;
        long countBelow = 0;
        for (Map.Entry<Double, Long> bucket : counts.entrySet()) {
            long inside = bucket.getValue() - countBelow;
            if (inside > 0 && bucket.getValue() >= wanted) {
                boolean isOpen = bucket.getKey().isInfinite();
                double seconds = isOpen ? below : below + (bucket.getKey() - below) * (wanted - countBelow) / inside;
                return Math.round(seconds * MICROS) / MICROS_PER_MS;
            }
            below = bucket.getKey();
            countBelow = bucket.getValue();
        }
        return null;
    }
}
