package io.quorumlog.stream.queue;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.NewFailures;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.group.RunStarts;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What XCLAIM and XAUTOCLAIM share: giving the selected group's idle messages to the selected consumer, and dropping deleted ones. */
public final class Claim {

    private enum Action {
        NONE,
        DROP,
        ASSIGN,
        /** The owner extends its time, which is no further delivery. */
        RENEW,
        /** The same for all messages in its row, which the table has no room to split. They have the same owner. */
        RENEW_RUN,
        /** The message has had its last delivery, and is released to be dead-lettered, or canceled if it is superseded. */
        GIVE_UP
    }

    // The arguments.
    public final IdList candidates = new IdList();
    public final StreamId lastId = new StreamId();
    public long minIdleMs;
    public long timeMs;
    public long deliveries = -1;
    public boolean isForced;
    public boolean isJustId;

    /** Whether it is an XCLAIM with an idle time of 0 and no options. */
    public boolean mayRenew;

    /** Whether it is an XCLAIM with an idle time of 0, which a paused group allows for a consumer's own messages. */
    public boolean takesAtOnce;

    /** Whether it has IFOWNER. */
    public boolean onlyRenews;

    // The results of the last part.
    public IdList claimed = new IdList();
    public final IdList dropped = new IdList();
    public int examined;

    private final Streams streams;
    private final Groups groups;
    private final GroupWriter writer;
    private final List<RunStarts.Renewal> renewed = new ArrayList<>();
    private boolean hasChanged;

    /** Null unless the current part has taken a message that may have timed out. */
    private @Nullable NewFailures timeouts;

    public Claim(final Streams streams) {
        this.streams = streams;
        groups = streams.groups();
        writer = groups.writer();
        timeMs = groups.nowMs();
    }

    public boolean isIdle(final long deliveredMs) {
        return groups.idleMs(deliveredMs, groups.row().policy()) >= minIdleMs;
    }

    /**
     * Examines the next candidates, until {@code most} have changed or the batch is full, or too many nodes are read.
     *
     * @param countsDropped whether dropped messages count towards {@code most}
     * @return false if Raft accepts nothing now; it has then changed nothing
     */
    public boolean run(final int end, final int most, final boolean countsDropped) {
        hasChanged = false;
        timeouts = null;
        claimed = new IdList();
        dropped.clear();
        if (lastId.compare(groups.row().lastId()) > 0) {
            if (!reserve()) {
                return false;
            }
            writer.moveTo(lastId, groups.row().entriesRead());
        }
        final StreamTree tree = streams.tree();
        final DeliveryGate gate = new DeliveryGate(streams);
        streams.reader().beginChange();
        for (; examined < end && claimed.size() + (countsDropped ? dropped.size() : 0) < most; examined++) {
            if (!streams.reader().mayExtendChange()) {
                break; // The prefetched nodes did not fit the cache.
            }
            final StreamId id = candidates.get(examined);
            Action action;
            try {
                action = decide(id, tree, gate);
            } catch (ReadPending e) {
                if (!hasChanged) {
                    throw e;
                }
                break;
            }
            if (action != Action.NONE && !reserve()) {
                return false;
            }
            if (action != Action.NONE && !apply(action, id)) {
                break;
            }
        }
        if (hasChanged) {
            writer.store();
        }
        if (timeouts != null) {
            timeouts.write(recordBytes());
        }
        if (!renewed.isEmpty()) {
            streams.runStarts().onRenewed(List.copyOf(renewed), groups.nowMs());
            renewed.clear();
        }
        return true;
    }

    public boolean hasChanged() {
        return hasChanged;
    }

    private boolean reserve() {
        hasChanged = hasChanged || writer.reserve(writer.changeBytes(candidates.size() - examined), recordBytes());
        return hasChanged;
    }

    private int recordBytes() {
        return onlyRenews || groups.row().policy().redeliverMs() == 0 ? 0 : GroupWriter.MAX_EXTRA_BYTES;
    }

    private void noteIfTimedOut(final StreamId id) {
        if (recordBytes() > 0) {
            timeouts = timeouts == null ? streams.failures().timedOut() : timeouts;
            timeouts.note(id);
        }
    }

    private Action decide(final StreamId id, final StreamTree tree, final DeliveryGate gate) {
        final PendingState state = groups.stateOf(id);
        if (state == null) {
            return isForced && gate.allowsClaims() && !groups.row().policy().isOrdered() && tree.contains(id)
                    ? Action.ASSIGN
                    : Action.NONE;
        }
        final boolean isOwn = writer.consumerOfPending() == groups.consumer().number();
        if (onlyRenews && !isOwn) {
            return Action.NONE;
        }
        if (takesAtOnce && isOwn && tree.contains(id)) {
            if (!gate.mayReassign(id)) {
                return Action.RENEW_RUN;
            }
            if (onlyRenews
                    || !gate.allowsClaims()
                    || (mayRenew && !groups.row().policy().isOff())) {
                return Action.RENEW;
            }
        }
        if (!gate.allowsClaims() || state == PendingState.DELAYED) {
            return Action.NONE;
        }
        final Action action = decideByPolicy(id, state, tree, gate);
        return action == Action.ASSIGN && !(isOwn ? gate.mayReassign(id) : gate.mayTakeOver(id)) ? Action.NONE : action;
    }

    private Action decideByPolicy(
            final StreamId id, final PendingState state, final StreamTree tree, final DeliveryGate gate) {
        final Policy policy = groups.row().policy();

        if (writer.consumerOfPending() == PendingCursor.RELEASED && (policy.isOrdered() || !gate.mayClaimReleased())) {
            return Action.NONE;
        }
        if (!tree.contains(id)) {
            // Its consumer may still work on it, so it keeps its place until XACK or its timeout.
            return policy.isLimited() ? Action.NONE : Action.DROP;
        }

        // A message that has timed out waits for its turn, as after a reset.
        if (policy.isOrdered()
                && state != PendingState.IN_FLIGHT
                && (id.compare(groups.row().lastId()) > 0 || groups.queues().hasEarlier(id))) {
            return Action.NONE;
        }
        final boolean counts = !isJustId && deliveries < 0;
        if (!isIdle(writer.deliveredMs()) || (counts && policy.reserves(writer.deliveries()))) {
            return Action.NONE;
        }
        final boolean onlyExtends =
                isJustId && writer.consumerOfPending() == groups.consumer().number();
        if (!onlyExtends && groups.superseded().contains(id)) {
            return writer.consumerOfPending() == PendingCursor.RELEASED ? Action.NONE : Action.GIVE_UP;
        }
        if (counts && policy.isExhausted(writer.deliveries())) {
            final long movesAtMs = DueOrder.DEAD_LETTER.timeMs(groups, writer.deliveredMs(), writer.deliveries());
            return movesAtMs == Policy.NEVER ? Action.GIVE_UP : Action.NONE;
        }
        return Action.ASSIGN;
    }

    /** Returns false if the batch is full. */
    private boolean apply(final Action action, final StreamId id) {
        if (!writer.mayAssign()) {
            return false;
        }
        if (action == Action.DROP) {
            writer.dropRemoved(id);
            dropped.add(id);
            return true;
        }
        final long before = writer.isPending(id) ? writer.deliveries() : 1;
        if (action == Action.GIVE_UP) {
            writer.release(id, groups.nowMs(), before);
            return true;
        }
        final boolean keepsCount = isJustId || action == Action.RENEW;
        writer.activateConsumer(groups.nowMs());
        if (action == Action.RENEW_RUN) {
            renewRow(id);
        } else {
            if (keepsCount
                    && deliveries < 0
                    && writer.isPendingFor(groups.consumer().number(), id)) {
                onRenewed(id, before, writer.deliveredMs(), timeMs);
            } else {
                noteIfTimedOut(id);
            }
            writer.assign(id, timeMs, deliveries >= 0 ? deliveries : keepsCount ? before : Policy.increment(before));
        }
        claimed.add(id);
        return true;
    }

    /** The writer has just found the message. */
    private void renewRow(final StreamId id) {
        final long deliveredMs = writer.deliveredMs();
        writer.setTimeOfRun(id, groups.nowMs());
        final PendingCursor row = groups.pending();
        boolean has = row.seekRun(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        while (has && deliveredMs != groups.nowMs()) {
            onRenewed(row.id(), row.deliveries(), deliveredMs, groups.nowMs());
            has = row.nextInRun();
        }
    }

    private void onRenewed(final StreamId id, final long count, final long beforeMs, final long afterMs) {
        final RunStarts.Run run =
                new RunStarts.Run(JobKey.of(groups.row(), id), groups.consumer().number(), count, beforeMs);
        renewed.add(new RunStarts.Renewal(run, afterMs));
    }
}
