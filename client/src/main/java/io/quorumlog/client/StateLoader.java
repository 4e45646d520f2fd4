package io.quorumlog.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the state from which a replica can follow the log: the newest usable snapshot, or else the empty machine. One thread uses it. */
@NullMarked
final class StateLoader<M extends StateMachine> {
    private final MachineLog log;
    private final SnapshotStore snapshots;
    private final Supplier<M> factory;

    // The first load sets these two, and later ones must find the same history.
    private @Nullable String clusterId;
    private @Nullable StreamId start;

    private @Nullable Exception restoreFailure;

    StateLoader(final MachineLog log, final SnapshotStore snapshots, final Supplier<M> factory) {
        this.log = log;
        this.snapshots = snapshots;
        this.factory = factory;
    }

    /**
     * Returns a state that includes the given message, so that the replica never goes back.
     *
     * @throws HistoryChangedException if there is none
     * @throws UnavailableException if another attempt may succeed
     */
    MachineState<M> load(final StreamId applied) {
        final String currentId = log.clusterId();
        if (clusterId != null && !clusterId.equals(currentId)) {
            throw new HistoryChangedException("the cluster was restored or replaced");
        }
        final MachineState<M> state = find(applied);
        clusterId = currentId;
        start = state.start;
        return state;
    }

    private MachineState<M> find(final StreamId applied) {
        restoreFailure = null;
        final List<SnapshotStore.Snapshot> stored = snapshots.newestFirst();
        final MachineLog.Bounds bounds = log.bounds();
        for (final SnapshotStore.Snapshot snapshot : stored) {
            final StreamId mark = snapshot.mark();
            if (!applied.isAfter(mark) && !bounds.hasGapAfter(mark) && log.contains(mark)) {
                final Optional<MachineState<M>> state = restore(snapshot);
                if (state.isPresent()) {
                    return state.get();
                }
            }
        }
        if (start == null && bounds.hasStart() && !bounds.hasGapAfter(bounds.first())) {
            return new MachineState<>(factory.get(), bounds.first());
        }
        if (!snapshots.newestFirst().equals(stored)) {
            throw overtaken();
        }
        final HistoryChangedException lost = new HistoryChangedException(
                bounds.hasStart() && start != null && !start.equals(bounds.first())
                        ? recreated()
                        : log.stream + " lacks messages, and no usable snapshot covers them");
        lost.initCause(restoreFailure);
        throw lost;
    }

    private Optional<MachineState<M>> restore(final SnapshotStore.Snapshot snapshot) {
        if (start != null && !start.equals(snapshot.start())) {
            throw new HistoryChangedException(recreated());
        }
        final MachineState<M> state = new MachineState<>(factory.get(), snapshot.start());
        final SnapshotInput input = new SnapshotInput(snapshots, snapshot);
        try {
            state.restore(input, snapshot.mark());
        } catch (IOException | RuntimeException e) {
            input.checkDownload();
            if (!snapshots.newestFirst().contains(snapshot)) {
                throw overtaken();
            }
            restoreFailure = e;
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
