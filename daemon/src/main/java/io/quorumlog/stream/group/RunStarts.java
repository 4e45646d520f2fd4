package io.quorumlog.stream.group;

import io.quorumlog.table.RowMap;
import io.quorumlog.table.StagedBatch;
import java.util.List;

/**
 * When the runs of messages in flight began. A renewal overwrites the delivery time, so the leader notes that time in memory. A job that
 * ends before its first renewal costs nothing.
 */
public final class RunStarts {
    public static final int MAX_RUNS = 10_000;

    /** If it is not exact, the run may have begun earlier. */
    public record Start(long timeMs, boolean isExact) {}

    /** A message in flight, as its row describes it. */
    public record Run(JobKey job, long consumer, long deliveries, long deliveredMs) {}

    /** A run as it was before, and its new delivery time. */
    public record Renewal(Run run, long timeMs) {}

    private record Note(long consumer, long deliveries, long renewedMs, Start start) {
        boolean isOf(final long otherConsumer, final long otherDeliveries) {
            return consumer == otherConsumer && deliveries == otherDeliveries;
        }

        boolean isCurrent(final PendingCursor message) {
            return isOf(message.consumer(), message.deliveries());
        }
    }

    private final StagedBatch staged;
    private final JobNotes<Note> notes;

    /** A delivery time up to this one may be that of a renewal without a note. */
    private long unknownUntilMs;

    public RunStarts(final RowMap rows, final StagedBatch staged) {
        this.staged = staged;
        notes = new JobNotes<>(rows, Note::isCurrent, (job, note) -> {});
    }

    /** To be called once the group is stored. */
    public void onRenewed(final List<Renewal> renewals, final long nowMs) {
        staged.unlessDiscarded(() -> {
            for (final Renewal renewal : renewals) {
                note(renewal, nowMs);
            }
        });
    }

    private void note(final Renewal renewal, final long nowMs) {
        final Run run = renewal.run();
        if (notes.get(run.job()) == null) {
            notes.sweep();
            if (notes.size() >= MAX_RUNS) {
                onUnknownRenewals(nowMs); // The older notes stay, because a hung job is among them.
                return;
            }
        }
        notes.put(run.job(), new Note(run.consumer(), run.deliveries(), renewal.timeMs(), startOf(run)));
    }

    public Start startOf(final Run run) {
        final Note note = notes.get(run.job());
        // A postponed job can return to its consumer with the same count, but with another time.
        if (note != null && note.isOf(run.consumer(), run.deliveries()) && note.renewedMs() == run.deliveredMs()) {
            return note.start();
        }
        return new Start(run.deliveredMs(), run.deliveredMs() > unknownUntilMs);
    }

    /** Delivery times may have been overwritten without a note until now. */
    public void onUnknownRenewals(final long nowMs) {
        unknownUntilMs = nowMs;
    }

    public void clear(final long nowMs) {
        notes.clear();
        onUnknownRenewals(nowMs);
    }
}
