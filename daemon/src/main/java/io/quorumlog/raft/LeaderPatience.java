package io.quorumlog.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Decides how long a leader may be silent before this member campaigns. That is one election timeout, and half as long
 * again for a while after a leader was late. On an overloaded machine, stalls come in series, and an election for each
 * of them would only add to the load.
 *
 * <p>A silence counts whether the same leader or a successor ends it, because a leader that was deposed for a stall is
 * not heard again.
 */
@NullMarked
final class LeaderPatience {
    /** For how many election timeouts a late leader is remembered: 30 seconds by default. */
    private static final int MEMORY_TIMEOUTS = 100;

    private final long timeoutNs;
    /** A longer silence makes a leader late. No heartbeat interval is longer than half an election timeout. */
    private final long lateNs;

    private long lastActiveNs = Raft.NEVER;
    private long patientUntilNs = Raft.NEVER;

    LeaderPatience(final long electionTimeoutNs) {
        timeoutNs = electionTimeoutNs;
        lateNs = electionTimeoutNs * 2 / 3;
    }

    /** Records that this member has heard a leader, or has sent a heartbeat as the leader. */
    void onLeaderActive(final long nowNs) {
        if (lastActiveNs != Raft.NEVER && nowNs - lastActiveNs > lateNs) {
            patientUntilNs = nowNs + MEMORY_TIMEOUTS * timeoutNs;
        }
        lastActiveNs = nowNs;
    }

    /** Forgets the past silences. A member whose connection breaks was dead or cut off, which is no sign of overload. */
    void onConnectionLost() {
        lastActiveNs = Raft.NEVER;
        patientUntilNs = Raft.NEVER;
    }

    long toleratedSilenceNs(final long nowNs) {
        return nowNs < patientUntilNs ? timeoutNs * 3 / 2 : timeoutNs;
    }
}
