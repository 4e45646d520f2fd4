package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.PolicySource;
import io.quorumlog.jobs.internal.setup.PolicySource.NamedQueue;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The policies of a worker's queues. One thread refreshes them, and all may read them. */
public final class Policies {
    private static final long RENEWAL_MS = 1000;
    private static final int RENEWALS_PER_TIMEOUT = 3;

    private final PolicySource source;
    private final List<NamedQueue> queues;
    private final UnaryOperator<List<QueueSetup.Policy>> beforeFirstRead;
    private volatile boolean isValid;
    private volatile Map<String, QueueSetup.Policy> byQueue = Map.of();
    private long readNs;

    /** {@code beforeFirstRead} returns the policies to start with. If it throws, the next refresh repeats it. */
    public Policies(
            final PolicySource source,
            final List<NamedQueue> queues,
            final UnaryOperator<List<QueueSetup.Policy>> beforeFirstRead) {
        this.source = source;
        this.beforeFirstRead = beforeFirstRead;
        this.queues = queues;
    }

    public List<String> queues() {
        return queues.stream()
                .map(queue -> source.streamOf(queue.name()))
                .distinct()
                .toList();
    }

    boolean areKnown() {
        return !byQueue.isEmpty();
    }

    /** Makes the next refresh ask the cluster. */
    public void invalidate() {
        isValid = false;
    }

    public void refresh() {
        if (isValid && Link.since(readNs).compareTo(QueueSetup.REFRESH) < 0) {
            return;
        }
        final Map<String, QueueSetup.Policy> next = new HashMap<>();
        // The worker keeps its group if the stream gets another one.
        source.policies(queues, areKnown() ? group() : null).forEach(policy -> next.put(policy.queue(), policy));
        if (next.values().stream().map(QueueSetup.Policy::group).distinct().count() > 1) {
            throw Errors.of("the groups of " + queues() + " have different names; start a worker for each name");
        }
        if (!areKnown()) {
            beforeFirstRead.apply(List.copyOf(next.values())).forEach(policy -> next.put(policy.queue(), policy));
        }
        byQueue = next;
        isValid = true;
        readNs = System.nanoTime();
    }

    String group() {
        return byQueue.values().iterator().next().group();
    }

    public QueueSetup.Policy of(final String queue) {
        return Objects.requireNonNull(byQueue.get(queue));
    }

    boolean areOfDeadLetters() {
        return source instanceof DeadLetterGroups;
    }

    boolean haveLimits() {
        return byQueue.values().stream().anyMatch(QueueSetup.Policy::isLimited);
    }

    Duration renewalInterval() {
        return Duration.ofMillis(byQueue.values().stream()
                .mapToLong(policy -> Math.max(1, policy.timeoutMs() / RENEWALS_PER_TIMEOUT))
                .reduce(RENEWAL_MS, Math::min));
    }

    /** Returns for how long a handler may hang. Its job fails just before it would time out without renewals. */
    Duration longestHang(final HeldJob job) {
        return of(job.id.queue()).timeoutOf(job.attempt).minus(renewalInterval());
    }
}
