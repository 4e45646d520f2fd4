package io.quorumlog.stream;

import io.quorumlog.stream.group.JobKey;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the jobs with the commonest reason. One error often has many texts, as in "order 4711 timed out", so it compares
 * <em>patterns</em>: a group's reasons without their decimal and hexadecimal digits.
 */
final class ReasonPatterns {
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    private static final class Jobs {
        private Set<JobKey> oldestFirst = new LinkedHashSet<>(2);
        private int peak;
        private long order;
    }

    private final Map<Long, Jobs> byPattern = new HashMap<>();

    /** Among equally common patterns, the one whose last failure is the oldest comes first. */
    private final TreeSet<Jobs> commonestFirst = new TreeSet<>(ReasonPatterns::compare);

    private long lastOrder;

    private static int compare(final Jobs a, final Jobs b) {
        final int bySize = Integer.compare(b.oldestFirst.size(), a.oldestFirst.size());
        return bySize != 0 ? bySize : Long.compare(a.order, b.order);
    }

    /** A hash. A collision only changes which reason is dropped first. */
    static long of(final long group, final byte[] reason) {
        long hash = group;
        for (final byte character : reason) {
            if (Character.digit(character & 0xFF, 16) < 0) {
                hash = hash * HASH_FACTOR + character;
            }
        }
        return hash;
    }

    void add(final long pattern, final JobKey job) {
        final Jobs jobs = byPattern.computeIfAbsent(pattern, unused -> new Jobs());
        commonestFirst.remove(jobs);
        jobs.oldestFirst.add(job);
        jobs.peak = Math.max(jobs.peak, jobs.oldestFirst.size());
        jobs.order = ++lastOrder;
        commonestFirst.add(jobs);
    }

    void remove(final long pattern, final JobKey job) {
        final Jobs jobs = Objects.requireNonNull(byPattern.get(pattern));
        commonestFirst.remove(jobs);
        jobs.oldestFirst.remove(job);
        if (jobs.oldestFirst.isEmpty()) {
            byPattern.remove(pattern);
            return;
        }
        // A set never shrinks its array, so the remains of many floods would exceed the budget.
        if (jobs.oldestFirst.size() < jobs.peak / 4) {
            jobs.oldestFirst = new LinkedHashSet<>(jobs.oldestFirst);
            jobs.peak = jobs.oldestFirst.size();
        }
        commonestFirst.add(jobs);
    }

    JobKey oldestOfCommonest() {
        return commonestFirst.first().oldestFirst.iterator().next();
    }

    void clear() {
        byPattern.clear();
        commonestFirst.clear();
    }
}
