package io.quorumlog.stream.queue;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one step takes into the selected group under MAXPENDING. Under ORDERBY, each joins the queue of its key.
 * Planning reads the log, and changes nothing.
 */
final class Intake {
    private static final int MAX_EXAMINED = 512;
    private static final int MAX_BYTES = 1 << 20;

    private enum Action {
        /** It is still pending, after XGROUP SETID. */
        SKIP,
        /** No other message has its key. */
        LEAD,
        WAIT
    }

    /** @param displaced after a reset, the later message that was the head of its queue */
    private record Step(
            StreamId id, long hash, Action action, @Nullable StreamId displaced) {
        Step(final StreamId id, final long hash, final Action action) {
            this(id, hash, action, null);
        }
    }

    private final Streams streams;
    private final DeliveryGate gate;
    private final Groups groups;
    private final GroupRow group;
    private final @Nullable MessageKeys keys;
    private final List<Step> steps = new ArrayList<>();
    private final LongHashSet seenKeys = new LongHashSet();
    private boolean areNew;
    private long firstRank;
    private int deliveries;
    /** How many further messages may wait; negative until that is needed. */
    private long backlogRoom = -1;

    private boolean isBlocked;
    private boolean isUnfinished = true;
    private boolean endsRefusals;

    Intake(final Streams streams, final DeliveryGate gate) {
        this.gate = gate;
        this.streams = streams;
        groups = streams.groups();
        group = groups.row();
        keys = group.policy().isOrdered() ? new MessageKeys(streams) : null;
    }

    /** Takes pending messages that are in no queue: those from before ORDERBY was set, and those that were forced to be pending. */
    Intake planUnqueued() {
        final StreamTree tree = streams.tree();
        final PendingCursor pending = groups.pending();
        pending.seek(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        final StreamId lowest = pending.id().copy();
        boolean has = pending.seek(group.unqueuedFrom, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        Invariant.check(has, "a group has too few queued messages (group, count)", group.number, group.queued);
        try {
            for (; has && mayExamine(); has = pending.next()) {
                final StreamId id = pending.id().copy();
                final Step step =
                        groups.queues().contains(id) ? new Step(id, 0, Action.SKIP) : step(id, tree.indexOf(id));
                // The group may have nothing else to deliver, so its oldest message joins even a full table.
                isBlocked = step.action() == Action.LEAD
                        && !gate.hasRoomForKeys(steps.size() + 1L)
                        && id.compare(lowest) > 0;
                if (!admit(step)) {
                    break;
                }
                // A search for the head of its queue may have moved the cursor.
                pending.seek(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
            }
        } catch (final ReadPending e) {
            if (steps.isEmpty()) {
                throw e;
            }
        }
        return this;
    }

    /** Takes new messages, until this many can be delivered beside the redelivered ones. */
    Intake planNew(final int wanted, final List<DueIndex.Due> redelivered) {
        final StreamTree tree = streams.tree();
        areNew = true;
        firstRank = tree.rankAfter(group.lastId());
        long rank = firstRank;
        final StreamId lastExamined = new StreamId();
        // No new message may pass one that has yet to join its queue.
        final long end = group.hasUnqueued()
                        && groups.pending().seek(group.unqueuedFrom, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                ? tree.rankFrom(groups.pending().id())
                : tree.end();
        try {
            for (; rank < end && deliveries < wanted && mayExamine(); rank++) {
                final long index = tree.iterate(rank);
                final StreamId id = tree.id().copy();
                lastExamined.set(id);
                final Step step = staysPending(id, redelivered) ? new Step(id, 0, Action.SKIP) : step(id, index);
                if (!admit(step)) {
                    break;
                }
                deliveries += step.action() == Action.LEAD ? 1 : 0;
            }
        } catch (final ReadPending e) {
            tree.lookAhead(rank, 1, Math.min(wanted, tree.end() - rank), DiskReads.LOOK_AHEAD);
            if (steps.isEmpty()) {
                throw e;
            }
        }
        isUnfinished = rank < end && deliveries < wanted && !isBlocked;
        endsRefusals = keys != null && gate.hasPendingUpTo(lastExamined);
        return this;
    }

    /** Without ORDERBY, a replay delivers a pending message as a new one, as in Redis, unless it is delayed or exhausted. */
    private boolean staysPending(final StreamId id, final List<DueIndex.Due> redelivered) {
        final PendingState state = groups.stateOf(id);
        return state != null
                && (keys != null
                        || state == PendingState.DELAYED
                        || state == PendingState.EXHAUSTED
                        || redelivered.stream().anyMatch(due -> due.id().compare(id) == 0));
    }

    /** Adds a step, unless the table has no room for it. */
    private boolean admit(final Step step) {
        if (step.action() == Action.WAIT) {
            backlogRoom = backlogRoom < 0 ? gate.roomForBacklog() : backlogRoom;
            isBlocked = backlogRoom-- == 0;
        }
        return !isBlocked && steps.add(step);
    }

    private boolean mayExamine() {
        if (areNew && keys != null && group.policy().hasStrictOrder()) {
            return steps.isEmpty(); // No message may overtake one that was pending before a reset.
        }
        return keys == null
                ? steps.size() < 2 * MAX_EXAMINED
                : steps.size() < MAX_EXAMINED && keys.bytesRead() < MAX_BYTES;
    }

    private Step step(final StreamId id, final long index) {
        if (keys == null) {
            return new Step(id, 0, Action.LEAD);
        }
        final long hash = keys.hash(index, id);
        if (!seenKeys.add(hash)) {
            return new Step(id, hash, Action.WAIT);
        }
        final StreamId first = groups.queues().first(hash);
        if (first == null) {
            return new Step(id, hash, Action.LEAD);
        }
        if (id.compare(first) < 0 && first.compare(group.lastId()) > 0) {
            final PendingCursor head = groups.headOf(hash);
            if (groups.stateOf(head) != PendingState.IN_FLIGHT) {
                return new Step(id, hash, Action.LEAD, head.id().copy());
            }
        }
        return new Step(id, hash, Action.WAIT);
    }

    /** Whether it has stopped at a message for which the table has no room. */
    boolean isBlocked() {
        return isBlocked;
    }

    /** Whether it has stopped only because one step can examine no more. */
    boolean isUnfinished() {
        return isUnfinished;
    }

    /** Whether it reaches pending messages that {@link Delivery} has refused so far. */
    boolean endsRefusals() {
        return endsRefusals;
    }

    /** The messages that it changes or passes. */
    int size() {
        return steps.size();
    }

    /** Those of them that the consumer gets. */
    int deliveries() {
        return deliveries;
    }

    /** Does as much as the reservation covers, and adds the delivered messages to a list. */
    void apply(final boolean isTracked, final IdList delivered) {
        final GroupWriter writer = groups.writer();
        final StreamTree tree = streams.tree();
        final StreamId unqueuedFrom = group.unqueuedFrom.copy();
        for (int i = 0; i < steps.size() && writer.mayAssign(); i++) {
            final Step step = steps.get(i);
            if (areNew) {
                writer.pass(tree, firstRank + i);
            } else {
                group.unqueuedFrom.set(step.id()).increment();
            }
            if (step.displaced() != null) {
                writer.makeWait(step.displaced());
            }
            if (keys != null && step.action() != Action.SKIP) {
                writer.enqueue(step.id(), step.hash(), step.action() == Action.LEAD, areNew);
            } else if (keys != null && areNew) {
                writer.markReplayed(step.id());
            }
            if (areNew && step.action() == Action.LEAD) {
                if (isTracked) {
                    writer.assign(step.id(), groups.nowMs(), 1);
                }
                group.deliveries++;
                delivered.add(step.id());
            }
        }
        if (areNew && keys != null) {
            group.unqueuedFrom.set(unqueuedFrom); // They have joined their queues.
        }
    }
}
