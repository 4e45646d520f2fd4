package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Backlogs;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.StreamId;
import java.util.List;

/** How many messages MAXPENDING and the table's size allow the selected group to deliver now. Only on the leader. */
final class DeliveryGate {
    /** The search must be repeated in a later iteration. */
    static final int UNKNOWN = -1;

    /** An XACK wakes a blocked consumer, but a timeout that makes room does not. */
    private static final long TIMEOUT_POLL_MS = 100;

    /** When a timeout may make room, if {@link #roomInFlight} has found none. */
    long nextRoomMs = Policy.NEVER;

    private final Streams streams;
    private final Groups groups;
    private final GroupRow group;

    DeliveryGate(final Streams streams) {
        this.streams = streams;
        groups = streams.groups();
        group = groups.row();
    }

    /** How many of the wanted messages may join those that are with workers, or {@link #UNKNOWN}. */
    int roomInFlight(final int wanted) {
        final long limit = group.policy().maxPending();
        if (group.assigned() == 0 || group.assigned() + wanted <= limit) {
            return (int) Math.min(wanted, limit);
        }
        // Counting passes all waiting messages, so it is done only if a delivery may have timed out.
        final DueIndex timeouts = groups.due(DueOrder.TIMEOUT);
        final List<DueIndex.Due> ended = timeouts.find(groups.nowMs(), 1, unused -> true);
        if (ended == null) {
            return UNKNOWN;
        }
        final long room = limit - (ended.isEmpty() ? group.assigned() : groups.inFlight(limit));
        if (room <= 0) {
            nextRoomMs = ended.isEmpty() ? timeouts.boundMs() : groups.nowMs() + TIMEOUT_POLL_MS;
        }
        return (int) Math.max(0, Math.min(wanted, room));
    }

    /** How many of them may be new messages. */
    long roomForNew() {
        if (group.policy().maxPending() == 1) {
            return group.pending() == 0 || (group.policy().isOrdered() && !hasPassedPending()) ? 1 : 0;
        }
        // A new message may fail, and then waits for its retry. After a reset, the backlog waits for new messages.
        if (group.backlog() - group.waiting >= Backlogs.minimum(streams.maxTableBytes())
                && streams.roomForBacklog() == 0
                && !(group.policy().isOrdered()
                        && hasPendingUpTo(groups, new StreamId().set(StreamId.MAX, StreamId.MAX)))) {
            return 0;
        }
        // One message at a time takes less room than the group's own row.
        return streams.hasRoom(false) ? Long.MAX_VALUE : 1 - groups.inFlight(1);
    }

    private boolean hasPassedPending() {
        return groups.pending().seek(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && groups.pending().id().compare(group.lastId()) <= 0;
    }

    /** Whether a message is pending after the group's position, as after a reset, and not after an ID. */
    static boolean hasPendingUpTo(final Groups groups, final StreamId last) {
        final StreamId next = groups.row().lastId().copy();
        return next.increment()
                && groups.pending().seek(next, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && groups.pending().id().compare(last) <= 0;
    }
}
