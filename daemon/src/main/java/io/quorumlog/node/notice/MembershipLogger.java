package io.quorumlog.node.notice;

import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.MemberEvents;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs membership changes, and warns about two voters and about settings that the changes have outdated. A node that
 * replays old changes reports none of them, because its peers tell it the newest membership first.
 */
public final class MembershipLogger {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipLogger.class);

    private final int nodeId;
    private final ClusterSpec setting;
    private final boolean isJoining;

    private boolean hasTwoVoters;
    private String advisedSetting = "";

    public MembershipLogger(final int nodeId, final ClusterSpec setting, final boolean isJoining) {
        this.nodeId = nodeId;
        this.setting = setting;
        this.isJoining = isJoining;
    }

    public void onMembership(final Membership members) {
        if (members.isJoining()) {
            return; // These are only the contacts from the setting.
        }
        if (members.isChanged()) {
            LOG.info(MemberEvents.membersText(members));
        }
        if (members.voters() == 2 && !hasTwoVoters) {
            LOG.warn("this cluster has two voters, so it tolerates no failure: it stops if either one is down; add a"
                    + " third member, or remove one");
        }
        hasTwoVoters = members.voters() == 2;
        // A replacement can briefly exceed the number of members that the setting allows.
        if (members.isChanged() && members.contains(nodeId) && members.size() <= ClusterSpec.MAX_MEMBERS) {
            checkSettings(ClusterSpec.format(members.entry()));
        }
    }

    private void checkSettings(final String current) {
        final boolean isListCurrent = current.equalsIgnoreCase(setting.toString());
        if (!current.equals(advisedSetting) && !(isListCurrent && isJoining)) {
            LOG.warn(
                    "the members have changed: set cluster={} and join=true for this node's next start (no restart is"
                            + " needed now); otherwise, if it loses its data or is restored from a backup, it may {}{}",
                    current,
                    isJoining ? "not find the other members" : "start a cluster of its own",
                    isListCurrent ? "" : "; if an address in that list is out of date, correct it with ADD");
        }
        advisedSetting = current;
    }
}
