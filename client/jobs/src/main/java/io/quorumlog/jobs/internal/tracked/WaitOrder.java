package io.quorumlog.jobs.internal.tracked;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the most urgent of any number of waits by comparing only a few. Waits whose pauses are within a factor of two form a group, in
 * which the one that is due first counts as the most urgent. The {@link JobPoller}'s lock guards it.
 */
public final class WaitOrder {
    private static final long ORIGIN_NS = System.nanoTime();
    private static final Comparator<JobWait> BY_DUE_TIME = byTime(wait -> wait.dueNs);

    private final Map<Integer, NavigableSet<JobWait>> groups = new HashMap<>();
    private final NavigableSet<JobWait> byDeadline = new TreeSet<>(byTime(JobWait::deadlineNs));

    private static Comparator<JobWait> byTime(final ToLongFunction<JobWait> timeNs) {
        return Comparator.<JobWait>comparingLong(wait -> timeNs.applyAsLong(wait) - ORIGIN_NS)
                .thenComparingLong(wait -> wait.number);
    }

    private NavigableSet<JobWait> groupOf(final JobWait wait) {
        return groups.computeIfAbsent(Long.numberOfLeadingZeros(wait.pauseNs), _ -> new TreeSet<>(BY_DUE_TIME));
    }

    public void add(final JobWait wait) {
        byDeadline.add(wait);
        groupOf(wait).add(wait);
    }

    void remove(final JobWait wait) {
        if (byDeadline.remove(wait)) {
            groupOf(wait).remove(wait);
        }
    }

    boolean isEmpty() {
        return byDeadline.isEmpty();
    }

    List<JobWait> all() {
        return List.copyOf(byDeadline);
    }

    /** Returns the first wait of each group and the one with the next deadline, in the order in which they are due. */
    public List<JobWait> candidates() {
        return Stream.concat(groups.values().stream(), Stream.of(byDeadline))
                .filter(waits -> !waits.isEmpty())
                .map(NavigableSet::first)
                .sorted(BY_DUE_TIME)
                .toList();
    }

    public Optional<JobWait> mostUrgentDue(final long nowNs) {
        return candidates().stream()
                .filter(wait -> wait.dueNs - nowNs <= 0)
                .max(Comparator.comparingDouble(wait -> wait.urgency(nowNs)));
    }
}
