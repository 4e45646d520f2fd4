package io.quorumlog.status;

import io.quorumlog.codec.record.Level;
import org.jspecify.annotations.Nullable;

/** Says why the cluster's {@link Level} is what it is, and what raises it. */
public final class LevelMessages {
    private LevelMessages() {}

    /**
     * What an operator must do about a member that does not agree to a level.
     *
     * @param supports the newest level of that member's version
     */
    public static String remedy(final int supports, final long needed) {
        return supports >= needed
                ? "set max-level=" + needed + " on that member, or remove the setting, and restart it"
                : "upgrade that member";
    }

    /** The highest level that all connected members support, including this node. */
    public static int supportedByConnected(final NodeStatus status) {
        return status.members().stream()
                .filter(NodeStatus.Member::connected)
                .mapToInt(NodeStatus.Member::speaks)
                .reduce(status.level().speaks(), Math::min);
    }

    /** Why a follower whose leader runs the previous release does not serve, and what to do. */
    public static String tooLow(final NodeStatus status) {
        return "the cluster is at feature level " + status.level().now() + ", but this node needs level " + Level.OLDEST
                + ": run the command 'level " + Level.OLDEST + "'";
    }

    /** Why the level can't be raised to another one; null if it can. */
    public static @Nullable String refusal(final NodeStatus status, final long wanted) {
        if (wanted > Level.NEWEST) {
            return "ERR this version supports feature levels up to " + Level.NEWEST + ", not " + wanted;
        }
        if (wanted < status.level().now()) {
            return "ERR the cluster is at feature level " + status.level().now() + ", which cannot be lowered";
        }
        return status.members().stream()
                .filter(member -> member.connected() && member.speaks() < wanted)
                .findFirst()
                .map(older -> "ERR member " + older.id() + " supports only level " + older.speaks() + ": "
                        + remedy(older.supports(), wanted))
                .orElse(null);
    }
}
