package io.quorumlog.raft;

/**
 * Decides when this member starts an election: the randomized election timeout (thesis 3.4), staggering, backoff, and
 * the measured round-trip times that stretch all of them between distant members.
 */
final class ElectionTimer {
    private final RaftConfig config;
    private final MemberSlots members;
    private final ElectionTimeouts timeouts;
    private final Connections connections;
    private final RaftEffects effects;
    private final RoundTrips roundTrips;

    private long deadlineNs;

    ElectionTimer(
            final RaftConfig config,
            final MemberSlots members,
            final ElectionTimeouts timeouts,
            final Connections connections,
            final RaftEffects effects) {
        this.config = config;
        this.members = members;
        this.timeouts = timeouts;
        this.connections = connections;
        this.effects = effects;
        roundTrips = new RoundTrips(MemberSlots.CAPACITY, config.electionTimeoutNs());
    }

    long deadlineNs() {
        return deadlineNs;
    }

    void reset(final long nowNs) {
        deadlineNs = nowNs + config.electionTimeoutNs() + timeouts.nextNs(config.electionTimeoutNs());
    }

    /** Postpones the deadline until another member's campaign has had time to finish. */
    void waitForCampaign(final long nowNs) {
        deadlineNs = Math.max(deadlineNs, nowNs + campaignNs());
    }

    /**
     * Returns the delay before a campaign when all members know that there is no leader: its connection broke, or all
     * members have just connected. Followers go in the order of their IDs. Random delays would be longer and would
     * sometimes collide, while a failed attempt here costs only the next follower's delay.
     *
     * @param leaderId the previous leader, or {@link Raft#NONE}
     */
    long staggerNs(final int leaderId) {
        int position = 0;
        for (final int slot : members.voterSlots()) {
            if (members.id(slot) < config.memberId() && members.id(slot) != leaderId) {
                position++;
            }
        }
        return position * (config.electionTimeoutNs() / RaftLimits.CAMPAIGN_TURN_SHARE);
    }

    /**
     * Returns how long a member that defers to a candidate waits before its own campaign. The delay is partly random:
     * with equal delays, members would collide every time and never elect a leader.
     */
    long headStartNs() {
        return campaignWindowNs() + backoffNs();
    }

    /** Returns a random delay before the next attempt after a failed election. */
    long backoffNs() {
        return timeouts.nextNs(Math.max(
                config.electionTimeoutNs() / RaftLimits.RETRY_SHARE, campaignNs() / RaftLimits.RETRY_CAMPAIGN_SHARE));
    }

    /** Returns the time within which requests are considered part of the same election. */
    long campaignWindowNs() {
        return Math.max(config.heartbeatNs(), campaignNs());
    }

    /** Returns for how long after this member sent a request one from the given member may have crossed it. */
    long crossingWindowNs(final int slot) {
        // A member that has never answered may have its answer to this request in flight, too.
        return roundTrips.isMeasured(slot) ? campaignWindowNs() : config.electionTimeoutNs();
    }

    /** Estimates the network time of one campaign from the measured round trips. */
    private long campaignNs() {
        long longestNs = 0;
        for (final int slot : members.voterSlots()) {
            if (connections.isUp(slot)) {
                longestNs = Math.max(longestNs, roundTrips.ns(slot));
            }
        }
        return RaftLimits.CAMPAIGN_ROUND_TRIPS * Math.min(longestNs, config.electionTimeoutNs());
    }

    void onNewPeer(final int slot) {
        roundTrips.forget(slot);
    }

    void onConnection(final int slot) {
        roundTrips.onConnection(slot);
    }

    void onPreVoteSent(final int slot, final long nowNs) {
        if (connections.isUp(slot)) {
            roundTrips.onAsked(slot, nowNs);
        }
    }

    void onPreVoteReply(final int slot, final long nowNs) {
        roundTrips.onAnswered(slot, nowNs);
        final long fittingTimeoutNs = roundTrips.newFittingTimeoutNs(slot);
        if (fittingTimeoutNs != 0) {
            effects.onFarMember(members.id(slot), roundTrips.reportedNs(slot), fittingTimeoutNs);
        }
    }
}
