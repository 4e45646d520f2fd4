package io.quorumlog.stream.queue;

import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;

/**
 * One part of XGROUP SETID $ under ORDERBY. It moves the selected group to the end, and drops the messages that the group has
 * only looked past. It keeps those that a worker has received, and those that were requeued, whose dead letter is gone.
 */
public final class WaitingSkip {
    private static final int MAX_EXAMINED = 1024;

    private final Streams streams;
    private final Groups groups;
    private final StreamId after;
    private final StreamId lastExamined;

    /** The messages to drop, and those that a worker has received and a replay would deliver again. */
    private final IdList affected = new IdList();

    private boolean hasMore;
    private int done;
    private int skipped;

    /** @param after earlier parts have examined the messages up to this ID; {@link #apply} moves it on */
    public WaitingSkip(final Streams streams, final StreamId after) {
        this.streams = streams;
        this.after = after;
        groups = streams.groups();
        lastExamined = after.copy();
        final PendingCursor pending = groups.pending();
        final StreamId from = after.copy();
        hasMore = from.increment() && pending.seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int i = 0; hasMore && i < MAX_EXAMINED; i++) {
            lastExamined.set(pending.id());
            if (groups.queues().awaitsReplay(pending.id())
                    || (groups.row().isUndelivered(pending.consumer(), pending.deliveries())
                            && groups.queues().contains(pending.id())
                            && !groups.queues().mayFoundBeRequeued())) {
                affected.add(pending.id());
            }
            hasMore = pending.next();
        }
    }

    /**
     * Returns false if Raft accepts nothing now.
     *
     * @param isPurge whether the command had ENTRIESREAD, so that the messages are not reported as lost
     * @param skippedBefore by the earlier parts
     */
    public boolean apply(final long entriesRead, final boolean isPurge, final long skippedBefore) {
        final GroupWriter writer = groups.writer();
        if (!writer.reserve(writer.changeBytes(affected.size()))) {
            return false;
        }
        // Each part moves the group, so that workers do not refill the queues meanwhile.
        writer.moveTo(streams.row().lastId(), entriesRead);
        writer.setLag(0);
        while (done < affected.size() && writer.mayAcknowledge()) {
            final StreamId id = affected.get(done++);
            if (writer.isPending(id) && groups.row().isUndelivered(writer.consumerOfPending(), writer.deliveries())) {
                writer.acknowledge(id);
                skipped++;
            } else {
                writer.endReplay(id);
            }
        }
        // They lie between finished messages, so TRIMACKED could not tell them from those. Another group may still
        // receive them.
        if (!isPurge && streams.policies().countLimit().kind() == CountLimit.Kind.TRIMACKED && groups.count() == 1) {
            groups.skipped().countAsUnread(skippedBefore + skipped);
        }
        writer.store();
        after.set(done < affected.size() ? affected.get(done - 1) : lastExamined);
        return true;
    }

    public int skipped() {
        return skipped;
    }

    public boolean isLast() {
        return !hasMore && done == affected.size();
    }
}
