package io.quorumlog.stream.queue;

import io.quorumlog.stream.JobId;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;

/** Keeps a tracked job's dead letter from KEEPLAST until the waits for that job have read its error. */
final class RecentDeaths {
    /** A wait polls at least once per second. */
    private static final long SPARED_MS = 5000;

    private static final int MAX_READS = 32;

    private RecentDeaths() {}

    /** Returns how many of these oldest messages of the selected stream may be trimmed now. */
    static long countTrimmable(final long oldest, final Streams streams) {
        if (oldest == 0 || streams.jobs().count() == 0) {
            return oldest;
        }
        // After a clock was set back, IDs no longer tell any age.
        if (streams.groups().isInFuture(streams.row().lastId().ms())) {
            return oldest;
        }
        final StreamTree tree = streams.tree();
        final long firstRecent = tree.rankFrom(new StreamId().set(Math.max(0, streams.nowMs() - SPARED_MS), 0));
        final long end = Math.min(tree.first() + oldest, firstRecent + MAX_READS);
        long rank = Math.min(firstRecent, end);
        while (rank < end && !looksTracked(rank, streams)) {
            rank++;
        }
        return rank - tree.first();
    }

    private static boolean looksTracked(final long rank, final Streams streams) {
        final StreamTree tree = streams.tree();
        final long index = tree.find(rank);
        return JobId.claimedBy(streams.reader().fields(index, tree.id())) != null;
    }
}
