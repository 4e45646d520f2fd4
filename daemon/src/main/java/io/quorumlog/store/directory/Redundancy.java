package io.quorumlog.store.directory;

import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;

/** Decides what the other members can do for a member whose data is stale or damaged. */
public final class Redundancy {
    /** In a smaller cluster, the other voters do not form a majority without this one. */
    private static final int FEWEST_VOTERS_THAT_REPAIR = 3;

    private static final int FEWEST_VOTERS_WITH_OTHERS = 2;

    private Redundancy() {}

    /**
     * Whether a copy of a member's data is trusted. That requires a cluster that never had another member, so that
     * nobody remembers what it has promised. A cluster whose members have changed may have grown since the copy.
     *
     * @param logged the log's newest membership; null if the log is empty
     */
    public static boolean isCopyTrusted(final Membership configured, final Membership logged) {
        return configured.size() == 1 && !configured.isJoining() && (logged == null || !logged.isChanged());
    }

    /**
     * Whether the other voters can replace a member's damaged entries. They must form a majority by themselves, unless
     * the directory is a copy, which defers to them anyway.
     *
     * @param current the member and the newest known membership
     */
    static boolean canOthersRepair(final NodeIdentity current, final Origin origin) {
        final Membership members = current.membership();
        if (!members.isVoter(current.nodeId())) {
            return members.voters() > 0;
        }
        return members.voters() >= (origin == Origin.COPY ? FEWEST_VOTERS_WITH_OTHERS : FEWEST_VOTERS_THAT_REPAIR);
    }

    /** The same for a directory that is no copy. */
    public static boolean canOthersRepair(final NodeIdentity current) {
        return canOthersRepair(current, Origin.ORIGINAL);
    }
}
