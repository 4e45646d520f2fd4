package io.quorumlog.stream.queue;

import static io.quorumlog.stream.queue.Delivery.DELETED_PER_STEP;
import static io.quorumlog.stream.queue.Delivery.NO_CLAIM;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the selected group's pending messages that a read may take: those that are due, and under CLAIM those that are idle. */
final class DueSearch {
    private static final long CLAIM_POLL_MS = 100;

    /** A message can occur more than once, and may have left the stream. */
    final List<DueIndex.Due> found = new ArrayList<>();

    /** No further pending message is due before this. */
    long nextDueMs = Policy.NEVER;

    private final Streams streams;
    private final DeliveryGate gate;
    private final Groups groups;
    private final Policy policy;
    private final DueOrder redelivery;
    private final long claimMs;
    private final StreamTree tree;
    private boolean hasGuessed;

    DueSearch(
            final Streams streams,
            final DeliveryGate gate,
            final DueOrder redelivery,
            final long claimMs,
            final StreamTree tree) {
        this.gate = gate;
        this.streams = streams;
        this.redelivery = redelivery;
        this.claimMs = claimMs;
        this.tree = tree;
        groups = streams.groups();
        policy = groups.row().policy();
    }

    /**
     * Returns false if the search must be repeated in a later iteration.
     *
     * @param room how many of the wanted messages may be ones that are not in flight
     */
    boolean run(final int wanted, final int room) {
        if (room == 0) {
            findIdleInFlight(wanted);
            return true;
        }
        if ((claimMs != NO_CLAIM
                        && !find(
                                DueOrder.IDLE,
                                Math.min(claimMs, groups.nowMs() + 1),
                                wanted,
                                id -> mayExist(id) && isInTurn(id)))
                || (!policy.isOff() && !find(redelivery, 0, room, this::isInTurn))) {
            return false;
        }
        if (hasGuessed) {
            throw ReadPending.INSTANCE;
        }
        return found.isEmpty() || allExist() || find(redelivery, 0, room + DELETED_PER_STEP, this::isInTurn);
    }

    /** At MAXPENDING, CLAIM can only take over what other consumers have. The index would offer the released messages first. */
    private void findIdleInFlight(final int wanted) {
        if (claimMs == NO_CLAIM) {
            return;
        }
        nextDueMs = Math.min(nextDueMs, groups.nowMs() + CLAIM_POLL_MS);
        if (groups.inFlight().longestIdleMs(claimMs) < claimMs) {
            return;
        }
        final PendingCursor pending = groups.pending();
        boolean has = pending.seek(
                new StreamId(), PendingCursor.ANY_CONSUMER, timeMs -> groups.idleMs(timeMs, policy) >= claimMs);
        for (; has && found.size() < wanted; has = pending.next()) {
            if (groups.stateOf(pending) == PendingState.IN_FLIGHT
                    && isInTurn(pending.id())
                    && tree.contains(pending.id())) {
                found.add(new DueIndex.Due(
                        pending.id().copy(), pending.deliveredMs(), pending.deliveredMs(), pending.deliveries()));
            }
        }
    }

    /** Under ORDERBY, a pending message must first be in its queue, and after a reset, the group must reach it again. */
    private boolean isInTurn(final StreamId id) {
        // It awaits its cancellation. One that still has a consumer is found, so that the read releases it.
        if (groups.superseded().contains(id) && groups.writer().isPendingFor(PendingCursor.RELEASED, id)) {
            return false;
        }
        if (groups.row().hasUnqueued() && !groups.queues().contains(id)) {
            return false;
        }
        // The last two kinds are not delivered, but moved out of the way.
        return !policy.isOrdered()
                || id.compare(groups.row().lastId()) <= 0
                || groups.queues().hasEarlier(id)
                || !tree.contains(id);
    }

    /** The search continues past a node that needs the disk, so that many are read at once. */
    private boolean mayExist(final StreamId id) {
        try {
            return tree.contains(id);
        } catch (ReadPending e) {
            if (!streams.reader().reads().mayLookAhead()) {
                throw e;
            }
            hasGuessed = true;
            return true;
        }
    }

    private boolean allExist() {
        try {
            return found.stream().filter(due -> tree.contains(due.id())).count() == found.size();
        } catch (ReadPending e) {
            found.forEach(due -> mayExist(due.id()));
            throw e;
        }
    }

    private boolean find(final DueOrder order, final long waitMs, final int most, final Predicate<StreamId> isWanted) {
        final DueIndex index = groups.due(order, !gate.mayRowsGrow());
        if (!gate.mayRowsGrow() || gate.isCrowded()) {
            findAmongOldest(order, groups.nowMs() - waitMs, isWanted);
            gate.onTableFull();
        }
        if (gate.isCrowded()) {
            return true;
        }
        final List<DueIndex.Due> due = index.find(groups.nowMs() - waitMs, most, isWanted);
        nextDueMs = Math.min(nextDueMs - waitMs, index.boundMs()) + waitMs;
        found.addAll(due == null ? List.of() : due);
        return due != null;
    }

    private void findAmongOldest(final DueOrder order, final long untilMs, final Predicate<StreamId> isWanted) {
        final PendingCursor pending = groups.pending();
        boolean has = pending.seekRun(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int i = 0; has && i < DeliveryGate.ALWAYS_SERVED; i++, has = pending.next()) {
            final long dueMs = order.timeMs(groups, pending.deliveredMs(), pending.deliveries());
            final boolean isIncluded = order.includes(policy, pending.consumer(), pending.deliveries());
            if (isIncluded && dueMs <= untilMs && isWanted.test(pending.id())) {
                found.add(new DueIndex.Due(pending.id().copy(), dueMs, pending.deliveredMs(), pending.deliveries()));
            }
        }
    }
}
