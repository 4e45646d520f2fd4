package io.quorumlog.stream.group;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;

/**
 * Shares a part of the table among the {@linkplain GroupRow#backlog backlogs} of all groups. Their sum is a leader's cache.
 *
 * <p>A group may take three times as much as all groups leave free. Alone, it gets three quarters of the share, and a group that
 * comes later always finds some room.
 */
public final class Backlogs {
    /** The two rows of a message in the {@link KeyQueues}, and its part of a run. */
    private static final int MESSAGE_BYTES = 100;

    private static final int TABLE_SHARE = 4;
    private static final int FREE_FACTOR = 3;
    /** Each group may have the limit divided by this, even if the others have used up the share. */
    private static final int MINIMUM_SHARE = 1024;

    private static final long UNKNOWN = -1;

    private final RowMap rows;
    private final ReplicaLog log;
    private final Proposer proposer;
    private final GroupRow visited;
    private long total = UNKNOWN;
    private long term;
    private long discards;

    Backlogs(final RowMap rows, final ReplicaLog log, final Proposer proposer) {
        this.rows = rows;
        this.log = log;
        this.proposer = proposer;
        visited = new GroupRow(rows);
    }

    private static long limit(final long tableBytes) {
        return tableBytes / TABLE_SHARE / MESSAGE_BYTES;
    }

    /** The backlog that every group may have. */
    public static long minimum(final long tableBytes) {
        return Math.max(1, limit(tableBytes) / MINIMUM_SHARE);
    }

    /** By how many messages a group's backlog may grow. */
    public long room(final GroupRow group, final long tableBytes) {
        final long free = limit(tableBytes) - total();
        final long shared = (FREE_FACTOR * free - group.backlog()) / (FREE_FACTOR + 1);
        return Math.max(0, Math.max(shared, minimum(tableBytes) - group.backlog()));
    }

    private long total() {
        if (isKnown()) {
            return total;
        }
        final long[] sum = {0};
        rows.forEach(GroupKey.GROUP, row -> {
            visited.decode(row);
            sum[0] += visited.storedBacklog;
        });
        term = log.term();
        discards = proposer.staged().discards();
        // A follower's rows change without its writer.
        total = proposer.isLeader() ? sum[0] : UNKNOWN;
        return sum[0];
    }

    private boolean isKnown() {
        return total != UNKNOWN
                && term == log.term()
                && discards == proposer.staged().discards();
    }

    /** A group's row is replaced or, with a backlog of 0, deleted. */
    void onStored(final GroupRow group, final long backlog) {
        total = isKnown() ? total + backlog - group.storedBacklog : UNKNOWN;
        group.storedBacklog = backlog;
    }

    /** Groups are deleted without being read. */
    void onGroupsDeleted() {
        total = total == 0 ? 0 : UNKNOWN;
    }
}
