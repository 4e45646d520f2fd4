package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Decides when a snapshot is due, and then offers this replica for it by adding a mark. One thread uses it. */
@NullMarked
final class SnapshotSchedule {
    private static final long MIN_BYTES = 1 << 20;
    private static final long MIN_INTERVAL_MS = 10_000;
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);

    /** A user who may only read is refused every time. */
    private static final Duration PAUSE_WITHOUT_RIGHT = Duration.ofMinutes(10);

    private final MachineLog log;
    private final SnapshotStore snapshots;
    private final SnapshotSaver saver;
    private final String replicaId;
    private long nextCheckNs = System.nanoTime();
    private boolean hasWarned;

    private StreamId mark = StreamId.NONE;
    private long markSeenNs = System.nanoTime();

    /** The newest stored snapshot at the last check. */
    private StreamId stored = StreamId.NONE;

    private long storedBytes;

    SnapshotSchedule(
            final MachineLog log, final SnapshotStore snapshots, final SnapshotSaver saver, final String replicaId) {
        this.saver = saver;
        this.log = log;
        this.snapshots = snapshots;
        this.replicaId = replicaId;
    }

    void markIfDue(final MachineState<?> state, final MachineLog.Bounds bounds) {
        if (!state.mark().equals(mark)) {
            mark = state.mark();
            markSeenNs = System.nanoTime();
            storedBytes = 0; // The new snapshot may be smaller.
        }
        if (nextCheckNs - System.nanoTime() > 0 || saver.isBusy() || !isDue(state, bounds) || !saver.beginOffer()) {
            return;
        }
        nextCheckNs = Deadlines.after(CHECK_PAUSE);
        boolean isMarked = false;
        try {
            snapshots.newestFirst().stream().findFirst().ifPresent(newest -> {
                stored = newest.mark();
                storedBytes = newest.bytes();
            });
            isMarked = isDue(state, bounds) && addMark(state, bounds);
        } finally {
            if (!isMarked) {
                saver.endOffer();
            }
        }
    }

    private boolean addMark(final MachineState<?> state, final MachineLog.Bounds bounds) {
        final MachineMessage.Mark offer = new MachineMessage.Mark(replicaId, mark, bounds.first());
        final ReplyError error = log.add(offer.fields(), state.position().id(), null);
        onReply(error);
        return !error.exists();
    }

    private boolean isDue(final MachineState<?> state, final MachineLog.Bounds bounds) {
        // The first snapshot exposes bugs early. One after a foreign message makes that message safe to delete.
        if (state.hasForeignSinceMark() || (mark.equals(StreamId.NONE) && state.bytesSinceMark() > 0)) {
            return true;
        }
        // No new replica can start from a damaged log, so the repair is repeated if the last mark has left no snapshot.
        if (isDamagedAfter(stored, bounds)) {
            return isDamagedAfter(mark, bounds) || hasIntervalPassed(state);
        }
        // Snapshots then never write more bytes than the commands do.
        return state.bytesSinceMark() >= Math.max(MIN_BYTES, storedBytes) && hasIntervalPassed(state);
    }

    /** Returns whether a snapshot's mark or a later message is missing. Without a snapshot, every message counts. */
    private static boolean isDamagedAfter(final StreamId snapshot, final MachineLog.Bounds bounds) {
        final boolean hasDeletion = !bounds.deleted().equals(StreamId.NONE) && !snapshot.isAfter(bounds.deleted());
        return hasDeletion || (bounds.first().isAfter(snapshot) && !bounds.hasStart());
    }

    /** The local clock counts too, because IDs stand still after the leader's clock was set back. */
    private boolean hasIntervalPassed(final MachineState<?> state) {
        return state.position().id().ms() - mark.ms() >= MIN_INTERVAL_MS
                || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - markSeenNs) >= MIN_INTERVAL_MS;
    }

    private void onReply(final ReplyError error) {
        if (!error.exists()) {
            hasWarned = false;
        } else if (error.toException() instanceof AccessException) {
            nextCheckNs = Deadlines.after(PAUSE_WITHOUT_RIGHT);
        } else if (!error.isTransient() && !error.isConflict() && !hasWarned) {
            hasWarned = true;
            StreamLink.LOG.log(ERROR, "can't start a snapshot, so " + log.stream + " is not trimmed: " + error.text());
        }
    }
}
