package io.quorumlog.raft;

import java.util.Arrays;

/**
 * Measures the round-trip time to each other member during elections, from a pre-vote request to the next reply.
 * Members that defer to one another must wait longer where messages take longer.
 *
 * <p>A reply does not identify its request, and a request may stay unanswered. A sample that begins while an earlier
 * request may be in flight is therefore only a lower bound. That is enough for the timers and for detecting a distant
 * member, but a suggested timeout is computed from the other samples.
 */
final class RoundTrips {
    private static final long NONE = Long.MIN_VALUE;
    /** For how many round trips a request is considered to be possibly in flight. More than one, because they vary. */
    private static final int IN_FLIGHT_ROUND_TRIPS = 2;

    private final Peer[] peers;
    /** The election timeout that was suggested last; initially the configured one. */
    private long fittingTimeoutNs;

    /** The last two samples. The shorter one counts, because a busy member replies late. */
    private static final class Samples {
        long lastNs = NONE;
        long secondLastNs = NONE;

        void add(final long ns) {
            secondLastNs = lastNs;
            lastNs = ns;
        }

        void clear() {
            lastNs = NONE;
            secondLastNs = NONE;
        }

        long ns() {
            return secondLastNs == NONE ? Math.max(0, lastNs) : Math.min(lastNs, secondLastNs);
        }
    }

    private static final class Peer {
        final Samples all = new Samples();
        final Samples withoutOverlap = new Samples();
        long sampleStartNs = NONE;
        long lastRequestNs = NONE;
        boolean sampleOverlaps;
    }

    RoundTrips(final int members, final long electionTimeoutNs) {
        fittingTimeoutNs = electionTimeoutNs;
        peers = new Peer[members];
        Arrays.setAll(peers, slot -> new Peer());
    }

    void onAsked(final int slot, final long nowNs) {
        final Peer peer = peers[slot];
        if (peer.sampleStartNs == NONE) {
            peer.sampleStartNs = nowNs;
            peer.sampleOverlaps = peer.lastRequestNs != NONE
                    && nowNs - peer.lastRequestNs < IN_FLIGHT_ROUND_TRIPS * peer.withoutOverlap.ns();
        }
        peer.lastRequestNs = nowNs;
    }

    void onAnswered(final int slot, final long nowNs) {
        final Peer peer = peers[slot];
        if (peer.sampleStartNs != NONE) {
            peer.all.add(nowNs - peer.sampleStartNs);
            if (!peer.sampleOverlaps) {
                peer.withoutOverlap.add(nowNs - peer.sampleStartNs);
            }
            peer.sampleStartNs = NONE;
        }
    }

    /** A connection was established or lost, so earlier requests are no longer answered. */
    void onConnection(final int slot) {
        peers[slot].sampleStartNs = NONE;
        peers[slot].lastRequestNs = NONE;
    }

    void forget(final int slot) {
        onConnection(slot);
        peers[slot].all.clear();
        peers[slot].withoutOverlap.clear();
    }

    boolean isMeasured(final int slot) {
        return peers[slot].all.lastNs != NONE;
    }

    /** Returns the round-trip time for the timers, which may be too short; 0 if it was never measured. */
    long ns(final int slot) {
        return peers[slot].all.ns();
    }

    /** Returns the round-trip time to report to the operator. */
    long reportedNs(final int slot) {
        return Math.max(ns(slot), peers[slot].withoutOverlap.ns());
    }

    /**
     * Returns a suitable election timeout if the last two samples both exceed the timeout suggested before, and 0
     * otherwise. So each round-trip time is reported once.
     */
    long newFittingTimeoutNs(final int slot) {
        if (peers[slot].all.secondLastNs == NONE || ns(slot) < fittingTimeoutNs) {
            return 0;
        }
        fittingTimeoutNs = RaftLimits.FITTING_ROUND_TRIPS * reportedNs(slot);
        return fittingTimeoutNs;
    }
}
