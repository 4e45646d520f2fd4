package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Backlogs;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.InFlight;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.group.RateLimit;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.TableShare;

/**
 * Says how many messages the selected group may deliver now, and when to ask again. It covers the pause, the rate limit, MAXPENDING and the table's
 * room. An instance serves one step of a request.
 */
public final class DeliveryGate {
    /** Nothing wakes a blocked consumer when another group or stream makes room in the table. */
    private static final long TABLE_POLL_MS = 1000;

    /** Nothing wakes it either when a slot is no longer kept for an isolated message. */
    private static final long RESERVED_SLOT_POLL_MS = 100;

    /** A pending message that has a row to itself, and waits for a retry. */
    private static final int RETRY_BYTES = 68;

    /** What a message takes in addition under ORDERBY. */
    private static final int KEY_BYTES = 100;

    /** Pending messages of this average size can't grow much further. */
    private static final int GROWN_BYTES = 60;

    /** A group stops taking new messages at its share. Those that it has may grow to this many times the share. */
    private static final int GROWTH_FACTOR = 4;

    /** So many of a group's oldest pending messages may always grow, so that it can finish them. */
    static final int ALWAYS_SERVED = 16;

    private final Streams streams;
    private final Groups groups;
    private final GroupRow group;
    private final boolean mayRowsGrow;
    private final boolean isCrowded;
    private long askAgainMs = Policy.NEVER;
    private boolean hasCutBatch;

    public DeliveryGate(final Streams streams) {
        this.streams = streams;
        groups = streams.groups();
        group = groups.row();
        mayRowsGrow = hasRoomToGrow();
        isCrowded = !streams.room().hasForConsumers();
    }

    /** The time at which a refusal may end, although nothing wakes the group's blocked consumers. */
    long askAgainMs() {
        return askAgainMs;
    }

    // Reads.

    /** How many of the wanted messages a read may deliver, of any kind. */
    int roomForRead(final int wanted) {
        final RateLimit rate = groups.rate();
        if (rate.room() == 0) {
            askAgainMs = Math.min(askAgainMs, rate.limitedUntilMs());
        }
        return group.isPaused() ? 0 : (int) Math.min(wanted, rate.room());
    }

    /** How many of them may join those that are with workers. */
    int roomInFlight(final int wanted) {
        final long limit = group.policy().maxPending();
        if (limit == 0 || group.assigned() + wanted <= limit) {
            return wanted;
        }
        final InFlight inFlight = groups.inFlight();
        final long room = limit - inFlight.count();
        if (room <= 0) {
            askAgainMs = Math.min(askAgainMs, inFlight.nextTimeoutMs());
        }
        return (int) Math.max(0, Math.min(wanted, room));
    }

    /** How many of the wanted messages leave the slot that is kept for an isolated one, if there is such a slot. */
    int roomBesideIsolated(final int wanted) {
        if (!groups.reservedSlots().isKept(group, groups.nowMs())) {
            return wanted;
        }
        final int slots = roomInFlight(roomForRead(wanted + 1));
        if (slots == 1) {
            askAgainMs = Math.min(askAgainMs, groups.nowMs() + RESERVED_SLOT_POLL_MS);
        }
        return Math.max(0, slots - 1);
    }

    /** How many of those may be new messages. With NOACK, they are not tracked, and take no room. */
    int roomForNew(final int wanted, final boolean isTracked) {
        if (group.policy().hasStrictOrder()) {
            return group.pending() == 0 || (group.policy().isOrdered() && !hasPassedPending()) ? 1 : 0;
        }
        final int room = isTracked ? tableRoomForNew(wanted) : wanted;
        hasCutBatch = room > 0 && room < wanted;
        if (room == 0) {
            onTableFull();
        }
        return room;
    }

    /** Whether the table allows new messages, but fewer at once than were wanted. */
    boolean hasCutBatch() {
        return hasCutBatch;
    }

    /** Whether a read of new messages gets an error. Under REDELIVER it waits instead, because retries will make room. */
    public boolean refusesNew() {
        return group.policy().redeliverMs() == 0 && !group.isPaused() && tableRoomForNew(1) == 0;
    }

    /** Whether a read of a consumer's pending messages is a delivery. It must not use up attempts during a pause. */
    public boolean countsHistory() {
        return !group.isPaused() && mayRowsGrow && !streams.room().isFull();
    }

    // Claims, which ignore the rate limit.

    /** Whether a claim may do anything but renew a consumer's own messages, which is always allowed. */
    boolean allowsClaims() {
        return !group.isPaused();
    }

    /** Whether a claim may take a message that has no consumer. Taking one over from another consumer needs no room. */
    boolean mayClaimReleased() {
        return !group.policy().isLimited() || group.assigned() < group.policy().maxPending();
    }

    // The table.

    private int tableRoomForNew(final int wanted) {
        final Policy policy = group.policy();
        if (policy.isLimited() && isBacklogFullOfRetries()) {
            return 0;
        }
        // Each new message may fail, and then needs a row of its own.
        final long bytes = policy.redeliverMs() == 0 ? 0 : RETRY_BYTES + (policy.isOrdered() ? KEY_BYTES : 0);
        final long promised = policy.isOrdered() ? group.assigned() * RETRY_BYTES : 0;
        int room = (int) Math.min(wanted, roomBeside(policy.isLimited() ? group.assigned() : group.pending()));
        while (room > 0 && !streams.room().hasForGroup(promised + room * bytes)) {
            room /= 2;
        }
        // One message at a time takes less room than the group's own row.
        return room == 0 && (policy.isLimited() ? groups.inFlight().count() : group.pending()) == 0 ? 1 : room;
    }

    /** After a reset, the backlog waits for new messages, so it must not stop them. */
    private boolean isBacklogFullOfRetries() {
        return group.backlog() - group.waiting >= Backlogs.minimum(streams.maxTableBytes())
                && roomForBacklog() == 0
                && !(group.policy().isOrdered() && hasPendingUpTo(new StreamId().set(StreamId.MAX, StreamId.MAX)));
    }

    /** How many messages may join so many pending ones. A large group stops early. */
    public long roomBeside(final long pending) {
        return streams.tableBytes() < streams.maxTableBytes() / 32 * 27
                ? Long.MAX_VALUE
                : Math.max(0, Groups.GUARANTEED_PENDING - pending);
    }

    /** How many further messages may wait for their key or for a retry. */
    long roomForBacklog() {
        long room = groups.backlogs().room(group, streams.maxTableBytes());
        while (room > 0 && !hasRoomForKeys(room)) {
            room /= 2;
        }
        return room;
    }

    /** Whether this many pending messages may join the queues of their keys. */
    boolean hasRoomForKeys(final long messages) {
        return streams.room().hasForGroup(messages * KEY_BYTES);
    }

    /** Whether the group has messages that it can't look at, because the table has no room for them. Any member may ask. */
    public boolean isAtTableLimit() {
        if (!group.hasUnqueued() && !streams.tree().hasAfter(group.lastId())) {
            return false;
        }
        return group.policy().isLimited() ? group.backlog() > 0 && roomForBacklog() == 0 : tableRoomForNew(1) == 0;
    }

    /** Messages that were delivered together share a row, which a retry or a claim of one of them splits. */
    private boolean hasRoomToGrow() {
        final long limit = streams.maxTableBytes();
        if (TableShare.isUnlimited(streams.tableBytes(), limit)
                || (group.policy().isLimited() && group.assigned() * RETRY_BYTES < limit / 16)) {
            return true;
        }
        final long bytes = groups.bytes();
        return bytes >= group.pending() * GROWN_BYTES
                || bytes < GROWTH_FACTOR * TableShare.ofDeliveries(streams.tableBytes(), limit);
    }

    /** If not, only the oldest messages and those with a row to themselves may be delivered again. */
    boolean mayRowsGrow() {
        return mayRowsGrow;
    }

    /** Whether the table has room for XNACK to release a pending message. */
    public boolean mayRelease(final StreamId id) {
        return mayRowsGrow || isAmongOldest(id);
    }

    /** Whether the group's consumers have used their share. The pruner can't drop one with a message, so only the oldest may move. */
    boolean isCrowded() {
        return isCrowded;
    }

    /** Whether a claim may give a message to the selected consumer. */
    boolean mayTakeOver(final StreamId id) {
        return isCrowded ? isAmongOldest(id) : mayReassign(id);
    }

    private boolean isAmongOldest(final StreamId id) {
        final PendingCursor pending = groups.pending();
        boolean has = pending.seekRun(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int i = 1; has && i < ALWAYS_SERVED; i++) {
            has = pending.next();
        }
        if (has && id.compare(pending.id()) > 0) {
            onTableFull();
            return false;
        }
        return true;
    }

    /** Whether it has room to give a pending message another consumer or delivery time. */
    boolean mayReassign(final StreamId id) {
        final PendingCursor pending = groups.pending();
        return mayRowsGrow
                || (pending.seekRun(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME) && pending.isAlone())
                || mayRelease(id);
    }

    /** Notes that a message has to wait for room in the table. */
    void onTableFull() {
        askAgainMs = Math.min(askAgainMs, groups.nowMs() + TABLE_POLL_MS);
        streams.room().warn(TableRoom.Use.PENDING_MESSAGE);
    }

    private boolean hasPassedPending() {
        return groups.pending().seek(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && groups.pending().id().compare(group.lastId()) <= 0;
    }

    /** Whether a message is pending after the group's position, as after a reset, and not after an ID. */
    boolean hasPendingUpTo(final StreamId last) {
        final StreamId next = group.lastId().copy();
        return next.increment()
                && groups.pending().seek(next, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && groups.pending().id().compare(last) <= 0;
    }
}
