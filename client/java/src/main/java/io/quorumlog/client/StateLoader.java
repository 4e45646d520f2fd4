package io.quorumlog.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds a state from which the log can be followed: a snapshot, or the empty machine. Thread-safe. */
@NullMarked
final class StateLoader<M extends StateMachine> {
    /** What all loads must find again. */
    private record History(String clusterId, StreamId start) {}

    private final MachineLog log;
    private final SnapshotStore snapshots;
    private final Supplier<M> factory;

    /** A replay avoids the snapshots up to this message. It is {@link StreamId#NONE} for any other replica. */
    private final StreamId replayEnd;

    private volatile @Nullable History history;

    StateLoader(
            final MachineLog log, final SnapshotStore snapshots, final Supplier<M> factory, final StreamId replayEnd) {
        this.log = log;
        this.snapshots = snapshots;
        this.factory = factory;
        this.replayEnd = replayEnd;
    }

    /**
     * Returns the newest state that is neither after {@code latest} nor disputed, or else the oldest other one.
     *
     * @param disputed the first message whose results replicas disagree about
     * @throws HistoryChangedException if the log has a gap that no snapshot covers
     * @throws IllegalStateException if no snapshot can be restored
     * @throws UnavailableException if another attempt may succeed
     */
    MachineState<M> load(final StreamId latest, final @Nullable StreamId disputed) {
        final String clusterId = log.clusterId();
        final History known = history;
        if (known != null && !known.clusterId().equals(clusterId)) {
            throw new HistoryChangedException("the cluster was restored or replaced");
        }
        final MachineState<M> state = find(snapshot -> snapshot.mark().isAfter(replayEnd)
                && !snapshot.mark().isAfter(latest)
                && (disputed == null || disputed.isAfter(snapshot.mark()) || snapshot.isExplicit()));
        history = new History(clusterId, state.start);
        return state;
    }

    private MachineState<M> find(final Predicate<SnapshotStore.Snapshot> isPreferred) {
        final List<SnapshotStore.Snapshot> stored = snapshots.newestFirst();
        final MachineLog.Bounds bounds = log.bounds();
        final List<SnapshotStore.Snapshot> valid = sinceLastExplicit(stored);
        final List<Exception> failures = new ArrayList<>();
        final Optional<MachineState<M>> state = restoreFirst(
                        valid.stream().filter(isPreferred).toList(), bounds, failures)
                .or(() -> valid.stream().anyMatch(this::isAdopted) ? Optional.empty() : empty(bounds, failures))
                .or(() -> restoreFirst(
                        valid.reversed().stream().filter(isPreferred.negate()).toList(), bounds, failures));
        if (state.isPresent()) {
            return state.get();
        }
        if (!snapshots.newestFirst().equals(stored)) {
            throw overtaken();
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException(
                    "no snapshot of " + log.stream + " can be restored: " + failures.getFirst()
                            + ". If the name belongs to another application, choose another name. Otherwise correct restore"
                            + (isComplete(bounds) ? ", or open the machine with Replica.replay" : ""),
                    failures.getFirst());
        }
        throw new HistoryChangedException(
                bounds.hasStart() && !isSameMachine(bounds.first())
                        ? recreated()
                        : log.stream + " lacks messages, and no usable snapshot covers them");
    }

    /** An explicit snapshot replaces all that came before it. */
    private List<SnapshotStore.Snapshot> sinceLastExplicit(final List<SnapshotStore.Snapshot> newestFirst) {
        for (int i = 0; i < newestFirst.size(); i++) {
            if (isAdopted(newestFirst.get(i))) {
                return newestFirst.subList(0, i + 1);
            }
        }
        return newestFirst;
    }

    private boolean isAdopted(final SnapshotStore.Snapshot snapshot) {
        return snapshot.isExplicit() && snapshot.mark().isAfter(replayEnd);
    }

    /** A replica that opens, and can't restore the snapshots, probably belongs to another application, whose snapshots would erase them. */
    private Optional<MachineState<M>> empty(final MachineLog.Bounds bounds, final List<Exception> failures) {
        final boolean isAllowed = failures.isEmpty() || history != null || !replayEnd.equals(StreamId.NONE);
        return isAllowed && isComplete(bounds) && isSameMachine(bounds.first())
                ? Optional.of(new MachineState<>(factory.get(), bounds.first()))
                : Optional.empty();
    }

    private static boolean isComplete(final MachineLog.Bounds bounds) {
        return bounds.hasStart() && !bounds.hasGapAfter(bounds.first());
    }

    private boolean isSameMachine(final StreamId start) {
        final History known = history;
        return known == null || known.start().equals(start);
    }

    private Optional<MachineState<M>> restoreFirst(
            final List<SnapshotStore.Snapshot> candidates,
            final MachineLog.Bounds bounds,
            final List<Exception> failures) {
        for (final SnapshotStore.Snapshot snapshot : candidates) {
            if (!bounds.hasGapAfter(snapshot.mark()) && log.contains(snapshot.mark())) {
                final Optional<MachineState<M>> state = restore(snapshot, failures);
                if (state.isPresent()) {
                    return state;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<MachineState<M>> restore(final SnapshotStore.Snapshot snapshot, final List<Exception> failures) {
        if (!isSameMachine(snapshot.start())) {
            throw new HistoryChangedException(recreated());
        }
        final MachineState<M> state = new MachineState<>(factory.get(), snapshot.start());
        final SnapshotInput input = new SnapshotInput(snapshots, snapshot);
        try {
            state.restore(input, snapshot.label(), snapshot.bytes());
        } catch (IOException | RuntimeException e) {
            input.checkDownload();
            if (!snapshots.newestFirst().contains(snapshot)) {
                throw overtaken();
            }
            failures.add(e);
            Failures.log("can't restore the snapshot " + snapshot.mark() + " of " + log.stream, e);
            return Optional.empty();
        }
        input.checkDownload();
        return Optional.of(state);
    }

    private String recreated() {
        return log.stream + " was deleted and created again";
    }

    private static UnavailableException overtaken() {
        return new UnavailableException("newer snapshots have replaced the one that was being loaded");
    }
}
