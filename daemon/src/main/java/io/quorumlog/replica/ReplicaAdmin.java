package io.quorumlog.replica;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.connection.Admin;
import io.quorumlog.log.PathListing;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.membership.MembershipChanges;
import io.quorumlog.raft.Raft;
import io.quorumlog.space.SpaceManager;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out the administrative commands. */
@NullMarked
record ReplicaAdmin(
        Raft raft,
        ReplicaConsensus consensus,
        ReplicaEnvironment environment,
        RecentEvents events,
        Levels levels,
        SpaceManager space,
        ReplicaStatus report,
        Proposer proposer,
        Streams streams,

        MembershipChanges changes)
        implements Admin {
    @Override
    public long trim(final long firstIndex) {
        onSpaceReleased();
        proposer.endBatch();
        return consensus.answerOf(space.trim(firstIndex));
    }

    @Override
    public long raiseLevel(final int level) {
        proposer.endBatch();
        return consensus.answerOf(levels.raise(raft, level));
    }

    @Override
    public long setCompaction(final Compaction mode) {
        onSpaceReleased();
        proposer.endBatch();
        return consensus.answerOf(levels.setCompaction(raft, consensus.level(), mode));
    }

    @Override
    public boolean recordBackup(final long index, final boolean isDone) {
        onSpaceReleased();
        return space.recordBackup(index, isDone);
    }

    @Override
    public long closeFileOf(final long index) {
        proposer.endBatch();
        return space.closeFileOf(index);
    }

    @Override
    public @Nullable String erasureObstacle(final long index) {
        return space.erasureObstacle(index);
    }

    @Override
    public @Nullable String copyObstacle(final long index) {
        return space.copyObstacle(index);
    }

    @Override
    public boolean erase(final long index) {
        onSpaceReleased();
        proposer.endBatch();
        return space.erase(index);
    }

    @Override
    public PathListing findRemnants() {
        return environment.host().diskSpace().findRemnants();
    }

    @Override
    public long firstTimestampMs() {
        return report.firstTimestampMs();
    }

    @Override
    public String transferTo(final int member) {
        return raft.transferLeadership(member);
    }

    @Override
    public boolean isTransferring() {
        return raft.isTransferOpen();
    }

    @Override
    public ChangeResult changeMembers(final ChangeRequest request) {
        proposer.endBatch();
        return changes.request(request, consensus.nowNs());
    }

    @Override
    public NodeStatus status() {
        return report.of(consensus, streams);
    }

    @Override
    public PendingText metrics() {
        return environment.host().metrics();
    }

    @Override
    public void onAudit(final AuditKind kind, final String text, final @Nullable String user, final String address) {
        environment.listener().onAudit(kind, text, user, address);
    }

    @Override
    public boolean mayAudit(final AuditKind kind, final String client) {
        return environment.listener().mayAudit(kind, client);
    }

    @Override
    public void onRequestsEnded(final String report) {
        environment.listener().onRequestsEnded(report);
    }

    @Override
    public void onSpaceReleased() {
        space.onRelease(consensus.nowNs());
    }
}
