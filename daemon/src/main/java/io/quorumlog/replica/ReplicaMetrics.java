package io.quorumlog.replica;

import io.quorumlog.metrics.CommitTimes;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.session.Sessions;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.queue.LagCollector;
import io.quorumlog.stream.queue.Scheduler;

/** Samples the Raft core once per loop iteration for metrics that STATUS does not show. Allocates only when queried. */
final class ReplicaMetrics {
    private final Raft raft;
    private final int memberId;
    private final CommitTimes times;
    private final LagCollector lags;
    private final Scheduler scheduler;
    private Membership members;
    private int lastLeaderId = Raft.NONE;
    private long leaderChangesTotal;

    ReplicaMetrics(final ReplicaConfig config, final Raft raft, final LagCollector lags, final Scheduler scheduler) {
        this.scheduler = scheduler;
        this.raft = raft;
        this.lags = lags;
        memberId = config.memberId();
        members = config.membership();
        times = new CommitTimes(members.size());
    }

    void onMembership(final Membership next) {
        times.reorder(next.ids().map(members::slotOf).toArray());
        members = next;
    }

    /** Called at the end of each loop iteration. */
    void onIteration(final long lastIndex, final long nowNs) {
        final int leaderId = raft.leaderId();
        if (leaderId != lastLeaderId && leaderId != Raft.NONE) {
            leaderChangesTotal += lastLeaderId == Raft.NONE ? 0 : 1;
            lastLeaderId = leaderId;
        }
        if (raft.role() != RoleKind.LEADER) {
            return;
        }
        times.appended(raft.term(), lastIndex, nowNs);
        times.committed(raft.commitIndex(), nowNs);
        for (int i = 0; i < members.size(); i++) {
            if (members.id(i) != memberId) {
                times.acknowledged(i, raft.matchIndex(members.id(i)), nowNs);
            }
        }
    }

    ReplicaFigures stats(
            final NodeStatus status, final boolean isCaughtUp, final long[] trims, final Sessions sessions) {
        return new ReplicaFigures(
                status,
                isCaughtUp,
                trims,
                leaderChangesTotal,
                sessions.errorsTotal(),
                sessions.messagesTotal(),
                sessions.blockedCount(),
                sessions.watchdog().endedTotal(),
                lags.result(),
                scheduler.result(),
                sessions.node().ports().jobs().figures(),
                sessions.node().ports().streams().failures().figures(),
                times.commits(),
                times.acknowledgements());
    }
}
