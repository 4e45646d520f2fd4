package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** A job that REPLACE has passed over gets no further delivery, and does not become a dead letter. */
public final class ReplacedJobsNeverRunAgain extends SimulationInvariant {
    private final JobHistory history;

    // Jobs are named by their payloads, which are unique.

    /** Those that were their key's latest job when they were passed over. */
    private final Set<String> superseded = new HashSet<>();

    /** Also the earlier ones, for which the leader searches only briefly. */
    private final Set<String> cancelable = new HashSet<>();

    private Map<String, Long> heldBefore = Map.of();

    ReplacedJobsNeverRunAgain(final JobHistory history) {
        this.history = history;
    }

    /** A submission with REPLACE stores this job, which the history does not have yet. */
    void onReplacement(final ObservedJob successor) {
        final JobSnapshot state = history.current();
        for (final ObservedJob job : state.jobs().values()) {
            if (job.key().equals(successor.key())
                    && !job.id().equals(successor.id())
                    && job.position().place() == Place.QUEUE) {
                cancelable.add(job.payload());
                if (state.isLatest(job)) {
                    superseded.add(job.payload());
                }
            }
        }
    }

    /** Whether the leader may cancel a job without a request. */
    boolean mayCancel(final ObservedJob job) {
        return cancelable.contains(job.payload());
    }

    /** Whether such a job waits for an attempt, instead of being canceled. */
    public boolean isAnyWaiting() {
        return supersededJobs().stream().anyMatch(job -> job.state().isWaiting());
    }

    private List<ObservedJob> supersededJobs() {
        return history.jobs().stream()
                .filter(job -> superseded.contains(job.payload()))
                .toList();
    }

    void onBatch(final SortedMap<byte[], byte[]> rows) {
        final ObservedGroup group = ObservedGroup.of(rows, JobHistory.GROUP);
        final Map<String, Long> held = new HashMap<>(group.deliveries());
        held.keySet()
                .removeIf(id -> ObservedGroup.RELEASED.equals(group.pending().get(id)));
        for (final ObservedJob job : supersededJobs()) {
            final String id = job.position().id();
            if (job.state() == State.DEAD) {
                throw broken(job + " is a dead letter, which could be requeued after its successor");
            }
            if (job.position().place() == Place.QUEUE && held.getOrDefault(id, 0L) > heldBefore.getOrDefault(id, 0L)) {
                throw broken(job + " is delivered again, although it has a successor");
            }
        }
        heldBefore = held;
    }
}
