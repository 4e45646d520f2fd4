package io.quorumlog.node.notice;

/**
 * What to do about a log that this member can't mend by itself. Nobody is told to delete it: it may hold what no other
 * member has any more.
 */
public final class DamageAdvice {
    private DamageAdvice() {}

    /** @param members of the cluster */
    public static String of(final int members) {
        return members == 1
                ? "this is the cluster's only copy, so keep it: restore a backup to another directory, or read what is left"
                        + " with --dump"
                : "move the directory away, but keep it; if the other members have a leader, let the node start without data;"
                        + " if a majority is lost, restore a backup of all lost members";
    }
}
