package io.quorumlog.raft;

/**
 * The members' election timeouts, and the intervals that follow from them. The timeouts differ during a rolling change
 * of the setting. Each member reports its own in the handshake.
 */
final class MemberTimeouts {
    private static final long UNKNOWN = 0;

    private final RaftConfig config;
    private final MemberSlots members;
    private final long[] timeoutsNs;

    MemberTimeouts(final RaftConfig config, final MemberSlots members) {
        this.members = members;
        this.config = config;
        timeoutsNs = new long[MemberSlots.CAPACITY];
        timeoutsNs[config.selfSlot()] = config.electionTimeoutNs();
    }

    /** Records a member's timeout. */
    void set(final int slot, final long timeoutNs) {
        timeoutsNs[slot] = timeoutNs;
    }

    /** Returns the heartbeat interval of an active leader. Every follower gets two heartbeats within its timeout. */
    long heartbeatNs() {
        return Math.min(config.heartbeatNs(), shortestNs() / 2);
    }

    /** Returns the heartbeat interval of a quiescent leader. */
    long quiescentHeartbeatNs() {
        return Math.max(heartbeatNs(), shortestNs() / RaftLimits.REST_HEARTBEAT_SHARE);
    }

    /** Returns an upper bound on how long any candidate keeps counting votes. */
    long maxCampaignNs(final Membership membership) {
        for (final int slot : members.voterSlots()) {
            // Once members have changed, none of them runs release 0.1.
            if (timeoutsNs[slot] == UNKNOWN && !membership.isChanged()) {
                return RaftLimits.UNKNOWN_CAMPAIGN_NS;
            }
        }
        return config.longestCampaignNs() * 3 / 2;
    }

    private long shortestNs() {
        long shortestNs = config.electionTimeoutNs();
        for (int slot = 0; slot < members.size(); slot++) {
            if (timeoutsNs[slot] != UNKNOWN && members.isMember(slot)) {
                shortestNs = Math.min(shortestNs, timeoutsNs[slot]);
            }
        }
        return shortestNs;
    }
}
