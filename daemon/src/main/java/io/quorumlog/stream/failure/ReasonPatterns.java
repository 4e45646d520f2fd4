package io.quorumlog.stream.failure;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Chooses records to evict, from those with the most common reason. One error often has many texts, as in "order 4711 timed out", so it
 * compares <em>patterns</em>: a group's reasons without their decimal and hexadecimal digits. A group's timeouts are one pattern too.
 */
final class ReasonPatterns {
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    /** Patterns share this many counters, which bounds the memory. A collision only changes which record is evicted first. */
    private static final int SLOTS = 1 << 14;

    private final int[] counts = new int[SLOTS];
    private final long[] newest = new long[SLOTS];

    /** How many records of each slot are still to be evicted. */
    private final int[] quotas = new int[SLOTS];

    private long records;

    /** @param reason null for a timeout */
    static int of(final long group, final byte @Nullable [] reason) {
        long hash = reason == null ? ~group : group;
        for (int i = 0; reason != null && i < reason.length; i++) {
            if (Character.digit(reason[i] & 0xFF, 16) < 0) {
                hash = hash * HASH_FACTOR + reason[i];
            }
        }
        return Long.hashCode(hash * HASH_FACTOR);
    }

    private static int slot(final int pattern) {
        return pattern & (SLOTS - 1);
    }

    void count(final int pattern, final long number) {
        counts[slot(pattern)]++;
        newest[slot(pattern)] = Math.max(newest[slot(pattern)], number);
        records++;
    }

    /**
     * Plans to evict a fraction of the counted records, by cutting the most common patterns down to the same count. Among equally common
     * patterns, the one whose last failure is the oldest loses a record first.
     */
    void planEviction(final double fraction) {
        final long wanted = Math.min(records, (long) Math.ceil(records * fraction));
        final int kept = mostKept(wanted);
        Arrays.setAll(quotas, slot -> Math.max(0, counts[slot] - kept));
        final int missing = (int) (wanted - excessOver(kept));
        if (missing == 0) {
            return;
        }
        final long[] ages = new long[SLOTS];
        Arrays.setAll(ages, slot -> counts[slot] >= kept ? newest[slot] : Long.MAX_VALUE);
        Arrays.sort(ages);
        for (int slot = 0; slot < SLOTS; slot++) {
            quotas[slot] += counts[slot] >= kept && newest[slot] <= ages[missing - 1] ? 1 : 0;
        }
    }

    /** The lowest count above which there are at most this many records. */
    private int mostKept(final long wanted) {
        int low = 0;
        int high = (int) records;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (excessOver(middle) > wanted) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long excessOver(final int kept) {
        long excess = 0;
        for (final int count : counts) {
            excess += Math.max(0, count - kept);
        }
        return excess;
    }

    boolean hasQuota(final int pattern) {
        return quotas[slot(pattern)] > 0;
    }

    void onEvicted(final int pattern) {
        quotas[slot(pattern)]--;
    }
}
