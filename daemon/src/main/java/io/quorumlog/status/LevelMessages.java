package io.quorumlog.status;

import io.quorumlog.codec.record.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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

    /** The error for a command that needs a higher level than the cluster's. */
    public static String tooLow(final NodeStatus status, final String command, final int needed) {
        return "ERR the cluster is at feature level " + status.level().now() + ", but " + command + " needs level "
                + needed + ": " + obstacle(status, needed);
    }

    /** The same as a sentence, for the end of another error. */
    public static String needed(final NodeStatus status, final String command, final int needed) {
        return command + " needs feature level " + needed + ": " + obstacle(status, needed);
    }

    private static String obstacle(final NodeStatus status, final int needed) {
        final NodeStatus.Member older = first(status, member -> isConnectedWithout(member, needed));
        if (older != null) {
            return "member " + older.id() + " supports only level " + older.speaks() + ": "
                    + remedy(older.supports(), needed);
        }
        if (status.level().next() >= needed) {
            return "the level is being raised; try again shortly";
        }
        final String command = "LEVEL " + needed + " raises the level ";
        final NodeStatus.Member away = first(status, member -> !member.connected());
        if (away != null) {
            return "member " + away.id() + " is not connected; " + command + "without that member";
        }
        final long risesInMs = status.level().risesInMs();
        return (risesInMs == NodeStatus.UNKNOWN ? "" : "it rises automatically in " + duration(risesInMs) + "; ")
                + command + "immediately";
    }

    /** Why the level can't be raised to another one; null if it can. */
    public static @Nullable String refusal(final NodeStatus status, final long wanted) {
        if (wanted > Level.NEWEST) {
            return "ERR this version supports feature levels 1 to " + Level.NEWEST + ", not " + wanted;
        }
        if (wanted < status.level().now()) {
            return "ERR the cluster is at feature level " + status.level().now() + ", which cannot be lowered";
        }
        final NodeStatus.Member older = first(status, member -> isConnectedWithout(member, wanted));
        return older == null
                ? null
                : "ERR member " + older.id() + " supports only level " + older.speaks() + ": "
                        + remedy(older.supports(), wanted);
    }

    private static boolean isConnectedWithout(final NodeStatus.Member member, final long level) {
        return member.connected() && member.speaks() < level;
    }

    private static NodeStatus.@Nullable Member first(
            final NodeStatus status, final Predicate<NodeStatus.Member> wanted) {
        return status.members().stream().filter(wanted).findFirst().orElse(null);
    }

    /** Rounded up, so that it never is 0. */
    private static String duration(final long ms) {
        final long minutes = ms / TimeUnit.MINUTES.toMillis(1) + 1;
        return minutes <= 60 ? minutes + " min" : (minutes + 59) / 60 + " h";
    }
}
