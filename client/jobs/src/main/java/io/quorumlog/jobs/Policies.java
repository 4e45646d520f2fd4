package io.quorumlog.jobs;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The policies of a worker's queues. One thread refreshes them, and all may read them. */
final class Policies {
    private static final long RENEWAL_MS = 1000;
    private static final int RENEWALS_PER_TIMEOUT = 3;

    private final QueueSetup setup;
    private final List<JobQueue> queues;
    private volatile Map<String, QueueSetup.Policy> byQueue = Map.of();
    private long readNs;

    Policies(final QueueSetup setup, final List<JobQueue> queues) {
        this.setup = setup;
        this.queues = queues;
    }

    List<String> queues() {
        return queues.stream().map(JobQueue::name).distinct().toList();
    }

    boolean areKnown() {
        return !byQueue.isEmpty();
    }

    void refresh() {
        if (areKnown() && Link.since(readNs).compareTo(QueueSetup.REFRESH) < 0) {
            return;
        }
        final Map<String, QueueSetup.Policy> next = new HashMap<>();
        // The worker keeps its group if the stream gets another one.
        setup.policies(queues, areKnown() ? group() : null).forEach(policy -> next.put(policy.queue(), policy));
        if (next.values().stream().map(QueueSetup.Policy::group).distinct().count() > 1) {
            throw new JobsException(
                    "the groups of " + queues() + " have different names; start a worker for each name");
        }
        byQueue = next;
        readNs = System.nanoTime();
    }

    String group() {
        return byQueue.values().iterator().next().group();
    }

    QueueSetup.Policy of(final String queue) {
        return Objects.requireNonNull(byQueue.get(queue));
    }

    boolean haveLimits() {
        return byQueue.values().stream().anyMatch(QueueSetup.Policy::isLimited);
    }

    boolean isolatesJobs() {
        return setup.knownLevel() >= QueueSetup.LEVEL_0_8;
    }

    Duration renewalInterval() {
        return Duration.ofMillis(byQueue.values().stream()
                .mapToLong(policy -> Math.max(1, policy.timeoutMs() / RENEWALS_PER_TIMEOUT))
                .reduce(RENEWAL_MS, Math::min));
    }
}
