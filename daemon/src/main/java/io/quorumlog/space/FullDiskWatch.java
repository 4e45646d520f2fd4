package io.quorumlog.space;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import java.util.concurrent.TimeUnit;

/** Makes a leader give way if its disk alone is too full for plain entries, because it would block all appends. */
final class FullDiskWatch {
    /** Long enough for retention to free space, and shorter than a write waits for space. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** The pause between two transfers. A transfer that fails blocks writes for an election timeout. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private final SpaceHost host;
    private final Raft raft;
    private final ReplicaLog log;
    private final MemberCapacity capacity;
    private long dueNs;

    FullDiskWatch(
            final SpaceHost host,
            final Raft raft,
            final ReplicaLog log,
            final MemberCapacity capacity,
            final long nowNs) {
        this.host = host;
        this.raft = raft;
        this.log = log;
        this.capacity = capacity;
        dueNs = nowNs + WAIT_NS;
    }

    /** Transfers the leadership if that is due. A leader that is about to free space keeps it, because a successor would start over. */
    void onCheck(final boolean isFreeingSpace, final long nowNs) {
        final int successor = capacity.successorForAppends();
        if (successor == 0 || (isFreeingSpace && log.mayUseReserve())) {
            dueNs = nowNs + WAIT_NS;
        } else if (nowNs >= dueNs && raft.transferLeadership(successor) == null) {
            dueNs = nowNs + PAUSE_NS;
            host.onWarning("this member's disk is too full for new entries, so it transfers the leadership to member "
                    + successor + ". Free some space on this disk");
        }
    }
}
