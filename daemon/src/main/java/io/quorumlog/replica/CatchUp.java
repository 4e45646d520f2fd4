package io.quorumlog.replica;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;

/**
 * Tells whether this member has stored what the leader has committed. Under load a follower always lacks the newest entries.
 * So it samples the leader's commit index, and measures how long it takes to get there.
 */
final class CatchUp {
    /** A member has caught up when it reaches a sample within this time. */
    private static final long CAUGHT_UP_NS = TimeUnit.SECONDS.toNanos(1);
    /** It counts as caught up until it lags by this much, or by three election timeouts if that is longer. */
    private static final long BEHIND_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long NO_SAMPLE = -1;

    private final ReplicaLog log;
    private final long behindNs;
    private long sample = NO_SAMPLE;
    private long sampledNs;
    private boolean hasCaughtUp;
    private long caughtUpAsOfNs;

    CatchUp(final ReplicaLog log, final long electionTimeoutNs) {
        this.log = log;
        behindNs = Math.max(BEHIND_NS, 3 * electionTimeoutNs);
    }

    /** To be called after the core has processed a message from the leader. */
    void onLeaderCommit(final Raft raft, final long leaderCommit, final long nowNs) {
        final long stored = Math.min(raft.commitIndex(), raft.durableIndex());
        if (sample == NO_SAMPLE || leaderCommit <= stored) {
            sample = leaderCommit;
            sampledNs = nowNs;
        }
        if (stored >= sample && hasCommittedInTerm(raft)) {
            if (nowNs - sampledNs <= CAUGHT_UP_NS || isCaughtUp(raft, nowNs)) {
                hasCaughtUp = true;
                caughtUpAsOfNs = sampledNs;
            }
            sample = NO_SAMPLE;
        }
    }

    boolean isCaughtUp(final Raft raft, final long nowNs) {
        return raft.role() == RoleKind.LEADER
                ? hasCommittedInTerm(raft)
                : hasCaughtUp && !raft.isDiskStalled() && nowNs - caughtUpAsOfNs <= behindNs;
    }

    /** Until a new leader has committed an entry of its own, its commit index may be far too low. */
    private boolean hasCommittedInTerm(final Raft raft) {
        return log.termAt(raft.commitIndex()) == raft.term();
    }
}
