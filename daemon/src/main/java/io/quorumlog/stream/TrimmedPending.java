package io.quorumlog.stream;

import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;

/**
 * Counts the selected group's pending IDs that lie before the stream's first message. That happens after a trim, so that a trim need
 * not look at any group. An ID that is dropped earlier is counted by {@link GroupWriter#dropRemoved}.
 */
public final class TrimmedPending {
    private static final int IDS_PER_STEP = 4096;

    private final Streams streams;
    private final Groups groups;
    private final GroupRow group;
    private final StreamId from = new StreamId();
    private final StreamId lastGone = new StreamId();

    TrimmedPending(final Streams streams) {
        this.streams = streams;
        groups = streams.groups();
        group = groups.row();
    }

    /** Takes a step, if there is something to count and Raft accepts it. Returns whether it has. The caller ends the batch. */
    public boolean count() {
        if (group.hasStartedCounting() && !hasUncounted()) {
            return false;
        }
        findLastGone();
        final GroupWriter writer = groups.writer();
        if (!writer.reserve(writer.changeBytes(0))) {
            return false;
        }
        if (group.hasStartedCounting()) {
            writer.countRemoved(passGone());
        } else {
            final StreamId maxDeleted = streams.row().maxDeletedId();
            group.countedUpTo.set(maxDeleted.compare(lastGone) < 0 ? maxDeleted : lastGone);
        }
        writer.store();
        return true;
    }

    public boolean hasUncounted() {
        if (group.pending() == 0 || streams.row().entriesAdded == streams.row().length) {
            return false;
        }
        final StreamTree tree = streams.tree();
        return from.set(group.countedUpTo).increment()
                && groups.pending().seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && groups.pending().id().compare(StreamId.MAX, StreamId.MAX) < 0
                && tree.rankAfter(groups.pending().id()) == tree.first();
    }

    /** The highest ID of all stays out, because it means that counting has not started. */
    private void findLastGone() {
        final StreamTree tree = streams.tree();
        lastGone.set(StreamId.MAX, StreamId.MAX);
        if (tree.first() < tree.end()) {
            tree.find(tree.first());
            lastGone.set(tree.id());
        }
        lastGone.decrement();
    }

    private int passGone() {
        final PendingCursor pending = groups.pending();
        int lost = 0;
        boolean has = pending.seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int i = 0; has && i < IDS_PER_STEP && pending.id().compare(lastGone) <= 0; i++, has = pending.next()) {
            lost += groups.marks().contains(pending.id()) ? 0 : 1;
            group.countedUpTo.set(pending.id());
        }
        return lost;
    }
}
