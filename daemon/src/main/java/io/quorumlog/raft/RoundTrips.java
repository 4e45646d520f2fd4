package io.quorumlog.raft;

import java.util.Arrays;

/**
 * How long a message to each other member and its answer take, measured in elections: from a request for a pre-vote to
 * the reply. Members that leave an election to one another have to wait longer where messages take longer.
 *
 * <p>The shorter one of the last two measurements counts, because a busy member answers late. One request a member is
 * measured at a time, so that no reply is taken for the answer to a newer request.
 */
final class RoundTrips {
    private static final long NONE = Long.MIN_VALUE;

    private final long[] askedNs;
    private final long[] lastNs;
    private final long[] secondLastNs;
    /** The election timeout that was last said to fit; at first the configured one. */
    private long fittingTimeoutNs;

    RoundTrips(final int members, final long electionTimeoutNs) {
        fittingTimeoutNs = electionTimeoutNs;
        askedNs = new long[members];
        lastNs = new long[members];
        secondLastNs = new long[members];
        Arrays.fill(askedNs, NONE);
        Arrays.fill(lastNs, NONE);
        Arrays.fill(secondLastNs, NONE);
    }

    void onAsked(final int slot, final long nowNs) {
        if (askedNs[slot] == NONE) {
            askedNs[slot] = nowNs;
        }
    }

    void onAnswered(final int slot, final long nowNs) {
        if (askedNs[slot] != NONE) {
            secondLastNs[slot] = lastNs[slot];
            lastNs[slot] = nowNs - askedNs[slot];
            askedNs[slot] = NONE;
        }
    }

    /** A connection begins or ends: what was asked before is not answered any more. */
    void onConnection(final int slot) {
        askedNs[slot] = NONE;
    }

    void forget(final int slot) {
        askedNs[slot] = NONE;
        lastNs[slot] = NONE;
        secondLastNs[slot] = NONE;
    }

    boolean isMeasured(final int slot) {
        return lastNs[slot] != NONE;
    }

    /** The time to a member and back; 0 if it was never measured. */
    long ns(final int slot) {
        return secondLastNs[slot] == NONE ? Math.max(0, lastNs[slot]) : Math.min(lastNs[slot], secondLastNs[slot]);
    }

    /**
     * An election timeout that fits the round trip to a member, if that was measured twice to be longer than the one
     * that was said to fit before; 0 otherwise. So each round trip is told of once.
     */
    long newFittingTimeoutNs(final int slot) {
        if (secondLastNs[slot] == NONE || ns(slot) < fittingTimeoutNs) {
            return 0;
        }
        fittingTimeoutNs = RaftLimits.FITTING_ROUND_TRIPS * ns(slot);
        return fittingTimeoutNs;
    }
}
