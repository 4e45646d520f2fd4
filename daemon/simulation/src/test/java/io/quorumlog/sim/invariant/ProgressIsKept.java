package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A job's progress outlives its attempts, its death and its requeuing. A new or ended job has none. */
final class ProgressIsKept extends SimulationInvariant {
    private final JobHistory history;

    /** Whether each job with a row had progress after the last batch. The key is the payload, which a replacement changes. */
    private Map<String, Boolean> before = Map.of();

    ProgressIsKept(final JobHistory history) {
        this.history = history;
    }

    void onBatch(final List<ObservedJobRow> rows) {
        final JobSnapshot state = history.current();
        final Map<String, Boolean> after = new HashMap<>();
        for (final ObservedJobRow row : rows) {
            state.find(row.position().toString())
                    .filter(job -> row.belongsTo(state) && job.serial().equals(row.serial()))
                    .ifPresent(job -> {
                        check(job, row.hasProgress());
                        after.put(job.payload(), row.hasProgress());
                    });
        }
        before = after;
    }

    private void check(final ObservedJob job, final boolean hasProgress) {
        final boolean hasOutcome = job.position().place() == Place.OUTCOME;
        if (hasProgress && (hasOutcome || !before.containsKey(job.payload()))) {
            throw broken(job + " has the progress of a job that has ended or was replaced");
        }
        if (!hasProgress && !hasOutcome && before.getOrDefault(job.payload(), false)) {
            throw broken(job + " has lost its progress");
        }
    }
}
