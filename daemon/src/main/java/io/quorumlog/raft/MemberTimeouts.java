package io.quorumlog.raft;

/**
 * The members' election timeouts, and the intervals that follow from them. The timeouts differ during a rolling change
 * of the setting. Each member reports its own in the handshake, except members of release 0.1.
 */
final class MemberTimeouts {
    private static final long UNKNOWN = 0;

    private final RaftConfig config;
    private final Connections connections;
    private final long[] timeoutsNs;

    MemberTimeouts(final RaftConfig config, final Connections connections) {
        this.config = config;
        this.connections = connections;
        timeoutsNs = new long[config.membership().size()];
        timeoutsNs[config.selfSlot()] = config.electionTimeoutNs();
    }

    /** Records a member's timeout, which is 0 if the member does not report it. */
    void set(final int slot, final long timeoutNs) {
        timeoutsNs[slot] = timeoutNs;
    }

    /** Returns the heartbeat interval of an active leader. Every follower gets two heartbeats within its timeout. */
    long heartbeatNs() {
        return Math.min(config.heartbeatNs(), shortestNs() / 2);
    }

    /** Returns the heartbeat interval of a quiescent leader. */
    long quiescentHeartbeatNs() {
        for (int slot = 0; slot < timeoutsNs.length; slot++) {
            if (connections.isUp(slot) && timeoutsNs[slot] == UNKNOWN) {
                return heartbeatNs();
            }
        }
        return Math.max(heartbeatNs(), shortestNs() / RaftLimits.REST_HEARTBEAT_SHARE);
    }

    /** Returns an upper bound on how long any candidate keeps counting votes. */
    long maxCampaignNs() {
        for (final long timeoutNs : timeoutsNs) {
            if (timeoutNs == UNKNOWN) {
                return RaftLimits.UNKNOWN_CAMPAIGN_NS;
            }
        }
        return config.longestCampaignNs() * 3 / 2;
    }

    private long shortestNs() {
        long shortestNs = Long.MAX_VALUE;
        for (final long timeoutNs : timeoutsNs) {
            if (timeoutNs != UNKNOWN) {
                shortestNs = Math.min(shortestNs, timeoutNs);
            }
        }
        return shortestNs;
    }
}
