package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies a machine's log to a replica, and completes that replica's proposals. It runs in one thread. */
@NullMarked
final class LogFollower<M extends StateMachine> {
    /** The parts that load, schedule and save snapshots. */
    record Snapshots<M extends StateMachine>(StateLoader<M> loader, SnapshotSchedule schedule, SnapshotSaver saver) {}

    private final MachineLog log;
    private final ReplicaState<M> replica;
    private final Proposals proposals;
    private final Snapshots<M> snapshots;
    private final ResultComparison comparison;
    private final String replicaId;

    /** The log's last message when the state was loaded. Marks from before that would mostly be outdated. */
    private StreamId catchUpTarget = StreamId.NONE;

    LogFollower(
            final MachineLog log,
            final ReplicaState<M> replica,
            final Proposals proposals,
            final Snapshots<M> snapshots,
            final ResultComparison comparison,
            final String replicaId) {
        this.log = log;
        this.replica = replica;
        this.proposals = proposals;
        this.snapshots = snapshots;
        this.comparison = comparison;
        this.replicaId = replicaId;
    }

    void run() throws Exception {
        final Outage outage = new Outage(replica + " can't read its log");
        while (replica.isRunning()) {
            // An interrupt by the application's code would make every later request fail.
            Thread.interrupted();
            try {
                step();
                outage.onSuccess();
            } catch (QuorumLogException e) {
                // If apply has thrown this exception, the replica has stopped already.
                if (!replica.isRunning() || !StreamLink.mayPass(e)) {
                    throw e;
                }
                outage.onFailure(e);
            }
        }
    }

    private void step() throws Exception {
        final MachineState<M> state = replica.current();
        if (state == null) {
            load();
            return;
        }
        final StreamId applied = state.position().id();
        final long lastSent = proposals.lastNumber();
        final MachineLog.Page page = log.readAfter(applied);
        if (!page.follows()) {
            onGap(applied, page.bounds());
            return;
        }
        for (final StreamMessage message : page.messages()) {
            apply(state, message.id(), MachineMessage.parse(message));
        }
        if (page.reachesEnd()) {
            proposals.onCaughtUp(lastSent);
        }
        final boolean hasCaughtUp = !catchUpTarget.isAfter(state.position().id());
        if (hasCaughtUp && replica.isRunning()) {
            snapshots.schedule().markIfDue(state, page.bounds());
        }
    }

    private void load() {
        catchUpTarget = log.bounds().last();
        final MachineState<M> state = snapshots.loader().load(replica.position().id());
        comparison.remember(state.position());
        replica.replace(state);
    }

    private void onGap(final StreamId applied, final MachineLog.Bounds bounds) {
        if (!bounds.hasGapAfter(applied)) {
            throw new HistoryChangedException(
                    log.stream + " no longer has message " + applied + ", so it was deleted or rolled back");
        }
        StreamLink.LOG.log(
                WARNING, log.stream + " lacks messages after " + applied + ", so this replica loads a snapshot");
        // The old state goes first, so that the heap need not hold two.
        replica.replace(null);
        snapshots.saver().endOffer();
    }

    private void apply(final MachineState<M> state, final StreamId id, final MachineMessage message) throws Exception {
        if (message instanceof MachineMessage.Commands batch) {
            comparison.compare(batch);
        } else if (message instanceof MachineMessage.Foreign && !state.hasForeignSinceMark()) {
            StreamLink.LOG.log(WARNING, "all replicas ignore the foreign message " + id + " in " + log.stream);
        }
        final List<byte @Nullable []> results = replica.change(() -> applyAndSave(state, id, message));
        comparison.remember(state.position());
        if (message instanceof MachineMessage.Commands batch && batch.from().equals(replicaId) && !results.isEmpty()) {
            proposals.complete(batch.number(), results);
        }
    }

    private List<byte @Nullable []> applyAndSave(
            final MachineState<M> state, final StreamId id, final MachineMessage message) throws Exception {
        Thread.interrupted();
        final List<byte @Nullable []> results = state.apply(id, message);
        if (message instanceof MachineMessage.Mark offer && offer.from().equals(replicaId)) {
            if (id.equals(state.mark())) {
                snapshots.saver().save(state);
            }
            snapshots.saver().endOffer();
        }
        return results;
    }
}
