package io.quorumlog.stream;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts and logs a group's pending messages that were trimmed. It runs in the background, so that a trim need not look at any group.
 * An ID that is dropped before it gets here is counted by {@link GroupWriter#dropRemoved}.
 */
public final class RemovedPendingCounter {
    private static final int IDS_PER_STEP = 4096;
    private static final int WARNINGS_PER_MINUTE = 10;

    private final Streams streams;
    private final Groups groups;
    private final Consumer<String> warnings;
    private final StreamId from = new StreamId();
    private long minute;
    private int warningsInMinute;

    public RemovedPendingCounter(final Streams streams, final Consumer<String> warnings) {
        this.streams = streams;
        this.warnings = warnings;
        groups = streams.groups();
    }

    /** For a group of the selected stream. It may change the table. Returns false if it must be called again. */
    boolean visit(final GroupRow group, final long nowNs) {
        if (group.pending() > 0
                && streams.row().entriesAdded != streams.row().length
                && hasRemoved(group)
                && !count(group)) {
            return false;
        }
        if (groups.writer().unreported.contains(group.number)) {
            report(group, nowNs);
        }
        return true;
    }

    private boolean hasRemoved(final GroupRow group) {
        groups.select(group);
        final StreamTree tree = streams.tree();
        return from.set(groups.row().countedUpTo).increment()
                && groups.pending().seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && tree.rankAfter(groups.pending().id()) == tree.first();
    }

    private boolean count(final GroupRow group) {
        final StreamTree tree = streams.tree();
        final StreamId firstLive = new StreamId().set(StreamId.MAX, StreamId.MAX);
        if (tree.first() < tree.end()) {
            tree.find(tree.first());
            firstLive.set(tree.id());
        }
        final GroupWriter writer = groups.writer();
        if (!writer.reserve(GroupWriter.changeBytes(0))) {
            return true; // The next pass tries again.
        }
        final PendingCursor pending = groups.pending();
        int visited = 0;
        int lost = 0;
        for (boolean has = pending.seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has
                        && visited < IDS_PER_STEP
                        && (tree.first() == tree.end() || pending.id().compare(firstLive) < 0);
                has = pending.next()) {
            visited++;
            lost += writer.isUncountedLoss(pending.id()) ? 1 : 0;
            groups.row().countedUpTo.set(pending.id());
        }
        writer.countRemoved(lost);
        writer.store();
        streams.writer().endBatch();
        group.removedPending = groups.row().removedPending;
        return visited < IDS_PER_STEP;
    }

    private void report(final GroupRow group, final long nowNs) {
        if (minute != TimeUnit.NANOSECONDS.toMinutes(nowNs)) {
            minute = TimeUnit.NANOSECONDS.toMinutes(nowNs);
            warningsInMinute = 0;
        }
        // The count is 0 if it rose only in a transaction that was discarded.
        if (warningsInMinute < WARNINGS_PER_MINUTE
                && groups.writer().unreported.remove(group.number)
                && group.removedPending > 0) {
            warningsInMinute++;
            final byte[] name = group.name();
            warnings.accept(
                    "group '" + GroupLags.text(name, name.length) + "' of stream '"
                            + GroupLags.text(streams.row().name(), streams.row().nameLength()) + "' has so far lost "
                            + group.removedPending
                            + " messages that were removed while they were pending. Raise MAXAGE or MAXLEN, or trim with ACKED");
        }
    }
}
