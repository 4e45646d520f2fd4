package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a snapshot is due, offers this replica for it by adding a mark, and starts it at that mark. Only {@link #saveExplicit} and
 * {@link #problem} are thread-safe.
 */
@NullMarked
final class SnapshotSchedule {
    private static final long MIN_BYTES = 1 << 20;
    private static final long MIN_INTERVAL_MS = 10_000;
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);

    /** A user who may only read is refused every time. */
    private static final Duration PAUSE_WITHOUT_RIGHT = Duration.ofMinutes(10);

    private final ReplicaState<?> replica;
    private final MachineLog log;
    private final SnapshotStore snapshots;
    private final SnapshotSaver saver;
    private final String replicaId;

    /** An explicit snapshot that waits for its mark. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> request = new AtomicReference<>();

    private long nextCheckNs = System.nanoTime();
    private volatile @Nullable String problem;

    private StreamId mark = StreamId.NONE;
    private long markSeenNs = System.nanoTime();

    /** This replica's last mark that has counted, and the last at which it has started a snapshot. A rebuild applies them again. */
    private StreamId ownMark = StreamId.NONE;

    private StreamId savedMark = StreamId.NONE;

    /** The newest stored snapshot at the last check. */
    private StreamId stored = StreamId.NONE;

    private long storedBytes;

    SnapshotSchedule(
            final ReplicaState<?> replica,
            final MachineLog log,
            final SnapshotStore snapshots,
            final SnapshotSaver saver,
            final String replicaId) {
        this.replica = replica;
        this.saver = saver;
        this.log = log;
        this.snapshots = snapshots;
        this.replicaId = replicaId;
    }

    /**
     * Saves an explicit snapshot, for one caller at a time. Returns false if a newer snapshot was faster.
     *
     * @param beginNs when it gives up, unless the snapshot has begun
     */
    boolean saveExplicit(final long beginNs) {
        final CompletableFuture<Boolean> isStored = new CompletableFuture<>();
        request.set(isStored);
        try {
            try {
                return isStored.get(beginNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                if (request.compareAndSet(isStored, null)) {
                    replica.checkRunning();
                    throw new UnavailableException(
                            "the snapshot has not begun within the timeout: see the replica's health");
                }
                return isStored.get();
            }
        } catch (InterruptedException _) {
            request.set(null);
            Thread.currentThread().interrupt();
            throw new UncertainException("interrupted, so the snapshot may or may not be stored");
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case UnavailableException cause ->
                    new UncertainException("the snapshot may or may not be stored: " + cause.getMessage());
                case QuorumLogException cause -> cause;
                case null, default ->
                    new IllegalStateException("the snapshot has failed: " + e.getCause(), e.getCause());
            };
        }
    }

    boolean isRequested() {
        return request.get() != null;
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    void markIfDue(final MachineState<?> state, final MachineLog.Bounds bounds) {
        if (!state.mark().equals(mark)) {
            mark = state.mark();
            markSeenNs = System.nanoTime();
            storedBytes = 0; // The new snapshot may be smaller.
            problem = null;
        }
        final boolean isExplicit = isRequested();
        final boolean mayStart = nextCheckNs - System.nanoTime() <= 0
                && !saver.isBusy()
                && !replica.view().hasMismatch();
        if (!(isExplicit || (mayStart && isDue(state, bounds))) || !saver.beginOffer()) {
            return;
        }
        nextCheckNs = Deadlines.after(CHECK_PAUSE);
        boolean isMarked = false;
        try {
            findStored();
            isMarked = (isExplicit || (isDue(state, bounds) && isNewestVersion(state)))
                    && addMark(state, bounds, isExplicit);
        } finally {
            if (!isMarked) {
                saver.endOffer();
            }
        }
    }

    private void findStored() {
        snapshots.newestFirst().stream().findFirst().ifPresent(newest -> {
            stored = newest.mark();
            storedBytes = newest.bytes();
        });
    }

    /** An older version would drop what a newer one has added. That is a problem only once no newer replica saves in its place. */
    private boolean isNewestVersion(final MachineState<?> state) {
        if (state.highestVersion() <= state.version) {
            return true;
        }
        final boolean isOverdue = state.bytesSinceMark() >= 2 * Math.max(MIN_BYTES, storedBytes)
                && System.nanoTime() - markSeenNs >= TimeUnit.MILLISECONDS.toNanos(2 * MIN_INTERVAL_MS);
        if (isOverdue) {
            report(log.stream + " is not trimmed, because it has version " + state.highestVersion()
                    + ", and this replica has " + state.version
                    + ": deploy that version, or call Replica.snapshot to go back to this one");
        }
        return false;
    }

    /** The mark's digest lets the other replicas object before the snapshot is published. An explicit snapshot overrules them anyway. */
    private boolean addMark(final MachineState<?> state, final MachineLog.Bounds bounds, final boolean isExplicit) {
        final MachineMessage.Mark offer = new MachineMessage.Mark(
                replicaId, mark, bounds.first(), state.version, isExplicit ? null : state.position());
        final ReplyError error = log.add(offer.fields(), state.position().id(), null);
        onReply(error);
        return !error.exists();
    }

    /** Takes each mark after it was read, and the state, which may have applied it. */
    void onMark(final StreamId id, final MachineMessage.Mark offer, final @Nullable MachineState<?> state) {
        if (!offer.from().equals(replicaId)) {
            return;
        }
        if (state != null && state.mark().equals(id)) {
            ownMark = id;
        } else {
            saver.endOffer();
        }
    }

    /** The mark that this replica has offered may precede the new state. */
    void onLoad() {
        saver.endOffer();
    }

    /** Returns whether the state is at a mark of this replica, where it must stay until {@link #save}. */
    boolean isChosen(final MachineState<?> state) {
        return ownMark.isAfter(savedMark) && ownMark.equals(state.position().id());
    }

    /** Starts the snapshot, unless a message since the offer forbids it. */
    void save(
            final MachineState<?> state,
            final boolean isFinal,
            final Verdicts verdicts,
            final MachineLog.Bounds bounds) {
        findStored();
        savedMark = ownMark;
        final CompletableFuture<Boolean> explicit = isFinal ? request.getAndSet(null) : null;
        if (explicit != null) {
            saveUnchecked(state, true, explicit);
        } else if (isFinal && !replica.view().hasMismatch() && isNewestVersion(state)) {
            if (isDamagedAfter(stored, bounds)) {
                repair(state);
            } else {
                saver.save(new SnapshotCheck(state.position(), verdicts.copyOfRefusals()));
            }
        }
        saver.endOffer();
    }

    /** A damaged log can't be replayed, so the replica's own state is the only one that is left. */
    private void repair(final MachineState<?> state) {
        final StreamId repaired = state.mark();
        final CompletableFuture<Boolean> isStored = new CompletableFuture<>();
        final var _ = isStored.exceptionally(cause -> {
            saver.onFailure(repaired, cause);
            return false;
        });
        saveUnchecked(state, false, isStored);
    }

    private void saveUnchecked(
            final MachineState<?> state, final boolean isExplicit, final CompletableFuture<Boolean> isStored) {
        try {
            saver.save(replica.withoutQueries(() -> SnapshotFile.write(state, isExplicit)), isStored);
        } catch (Throwable e) {
            isStored.completeExceptionally(e);
        }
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
        if (!error.exists() || error.isTransient() || error.isConflict()) {
            return;
        }
        final CompletableFuture<Boolean> explicit = request.getAndSet(null);
        if (explicit != null) {
            explicit.completeExceptionally(error.toException());
        } else if (error.toException() instanceof AccessException) {
            nextCheckNs = Deadlines.after(PAUSE_WITHOUT_RIGHT);
        } else {
            report("can't start a snapshot, so " + log.stream + " is not trimmed: " + error.text());
        }
    }

    /** The next mark ends the problem. */
    private void report(final String text) {
        if (problem == null) {
            StreamLink.LOG.log(ERROR, text);
        }
        problem = text;
    }
}
