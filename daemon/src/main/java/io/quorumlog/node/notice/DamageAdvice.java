package io.quorumlog.node.notice;

import io.quorumlog.raft.Membership;

/**
 * Advice for the operator about a log that this member can't repair by itself. It never recommends deleting the log,
 * which may hold entries that no other member still has.
 */
public final class DamageAdvice {
    private DamageAdvice() {}

    /** @param members the newest known membership */
    public static String of(final Membership members) {
        if (members.size() == 1 && !members.isJoining()) {
            return "this is the cluster's only copy, so keep it: restore a backup to another directory"
                    + (members.isChanged() ? " and run --survivor on it" : "") + ", or read what is left with --dump";
        }
        if (members.isChanged() && members.voters() < 3) {
            return "keep this directory; if the other members have no leader without it, run --survivor on the"
                    + " directory or backup with the newest entries, which may be this one";
        }
        return "move the directory away, but keep it; if the other members have a leader, start this node without data;"
                + " if a majority is lost, "
                + (members.isChanged() || members.isJoining()
                        ? "run --survivor on the directory or backup with the newest entries"
                        : "restore a backup of all lost members");
    }
}
