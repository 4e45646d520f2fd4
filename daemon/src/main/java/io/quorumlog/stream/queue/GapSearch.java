package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.RankRanges;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/**
 * One step of the search for the selected stream's <em>gaps</em>, which are the runs of finished messages after a needed one. It
 * changes nothing.
 *
 * <p>A message is needed if it is among the newest ones that TRIMACKED keeps, if it lies after the position of any group, or if it is
 * pending in any group. A message that waits for its key, a delay or a replay is pending. Without groups, all messages are needed.
 *
 * <p>The search examines a window that is as long as the shortest gap, and continues after a late pending ID in it. So it looks up
 * a few messages per window in the index, however many are pending.
 */
final class GapSearch {
    /** Bounds the nodes of one batch. */
    private static final int MAX_GAPS = 16;

    /** Bounds the nodes that a step reads, so that they are still cached if it must be repeated. */
    private static final int MAX_WINDOWS = 64;

    private final Streams streams;
    private final Groups groups;
    private final StreamTree tree;
    private final int shortestGap;
    private final RankRanges gaps = new RankRanges();

    /** The rank from which all messages are needed. */
    private final long end;

    private long rank;

    /** Prepares a step that starts at the first message with at least this ID. */
    GapSearch(final Streams streams, final long kept, final int shortestGap, final StreamId from) {
        this.streams = streams;
        this.shortestGap = shortestGap;
        groups = streams.groups();
        tree = streams.tree();
        end = Math.min(tree.end() - kept, tree.rankAfter(lowestPosition()));
        rank = tree.rankFrom(from);
    }

    private StreamId lowestPosition() {
        StreamId lowest = null;
        for (boolean has = groups.first(); has; has = groups.next()) {
            if (lowest == null || groups.row().lastId().compare(lowest) < 0) {
                lowest = groups.row().lastId().copy();
            }
        }
        return lowest == null ? new StreamId() : lowest;
    }

    /** Searches at least one window, unless it is at the end, and stops at this count of the work budget's steps. */
    RankRanges run(final long lastStep) {
        for (int windows = 0; hasMore() && windows < MAX_WINDOWS && gaps.size() < MAX_GAPS; windows++) {
            searchWindow();
            if (streams.work().steps() >= lastStep || !streams.work().mayRead()) {
                break;
            }
        }
        return gaps;
    }

    /** The ID at which the next step must start; null if the search is complete. */
    @Nullable
    StreamId continuation() {
        return hasMore() ? idAt(rank) : null;
    }

    private boolean hasMore() {
        return end - rank >= shortestGap;
    }

    private void searchWindow() {
        final StreamId first = idAt(rank);
        final StreamId last = idAt(rank + shortestGap - 1);
        StreamId lowestPending = null;
        for (boolean has = groups.first(); has; has = groups.next()) {
            final PendingCursor pending = groups.pending();
            if (!pending.seek(first, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)) {
                continue;
            }
            if (pending.id().compare(last) <= 0) {
                rank = tree.rankAfter(latePendingUpTo(last));
                return;
            }
            if (lowestPending == null || pending.id().compare(lowestPending) < 0) {
                lowestPending = pending.id().copy();
            }
        }
        final long gapEnd = lowestPending == null ? end : Math.min(end, tree.rankFrom(lowestPending));
        // PolicySweeper trims the start of the stream, which needs no new nodes.
        if (rank > tree.first()) {
            gaps.add(rank, gapEnd);
        }
        rank = gapEnd;
    }

    /** Moves on from the pending cursor's position. It may stop early, because any number of deleted messages can still be pending. */
    private StreamId latePendingUpTo(final StreamId last) {
        final PendingCursor pending = groups.pending();
        final StreamId late = pending.id().copy();
        for (int i = 1; i < shortestGap && pending.next() && pending.id().compare(last) <= 0; i++) {
            late.set(pending.id());
            streams.work().addSteps(1);
        }
        return late;
    }

    private StreamId idAt(final long liveRank) {
        tree.find(liveRank);
        return tree.id().copy();
    }
}
