package io.quorumlog.node.notice;

/**
 * Advice for the operator about a log that this member can't repair by itself. It never recommends deleting the log,
 * which may hold entries that no other member still has.
 */
public final class DamageAdvice {
    private DamageAdvice() {}

    /** @param members the cluster size */
    public static String of(final int members) {
        return members == 1
                ? "this is the cluster's only copy, so keep it: restore a backup to another directory, or read what is left"
                        + " with --dump"
                : "move the directory away, but keep it; if the other members have a leader, start this node"
                        + " without data;"
                        + " if a majority is lost, restore a backup of all lost members";
    }
}
