package io.quorumlog.sim;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.ReplicaListener;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Passes one member's events to the trace and the invariants. The texts that a real node only logs are dropped. */
@NullMarked
record SimListener(Simulation simulation, SimNode node) implements ReplicaListener {
    @Override
    public void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {
        node.onRole(role, term, leaderId, reason);
    }

    @Override
    public void onVoteWithheld(final int candidate, final long term, final String reason) {
        simulation.reached(Outcome.VOTE_WITHHELD);
        node.trace("withholds its vote in term " + term + ": " + reason, candidate, null);
    }

    @Override
    public void onBlankStateEnded(final long term, final int leaderId) {
        node.watch().onBlanknessEnded();
        node.trace("is blank no more in term " + term, leaderId, null);
    }

    @Override
    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        simulation.reached(Outcome.FAR_MEMBER_NAMED);
        node.trace("finds too far away, by " + roundTripNs + " ns", member, null);
    }

    @Override
    public void onEntryTooLarge(final int member, final long index, final int payloadBytes) {
        throw new AssertionError("entry " + index + " of " + payloadBytes + " bytes for member " + member);
    }

    @Override
    public void onTableLost() {
        node.watch().onTableLost();
    }

    @Override
    public void onMessagesMissing() {
        node.watch().onTableLost();
    }

    @Override
    public boolean mayAudit(final AuditKind kind, final String client) {
        return true;
    }

    @Override
    public void onAudit(final AuditKind kind, final String text, final @Nullable String user, final String address) {}

    @Override
    public void onIteration(final long nowNs) {}

    @Override
    public void onMembership(final Membership members) {}

    @Override
    public void onTrim(final String report) {}

    @Override
    public void onRetentionWarning(final String text) {}

    @Override
    public void onRetentionError(final String text) {}

    @Override
    public void onGroupWarning(final String report) {}

    @Override
    public void onRequestsEnded(final String report) {
        node.trace(report, 0, null);
        simulation.reached(Outcome.REQUEST_ENDED_BY_WATCHDOG);
        simulation.stalls().onRequestsEnded(node, report);
    }

    @Override
    public void onElectionBlocked(final String report) {
        node.trace(report, 0, null);
    }

    @Override
    public void onUsersDiffer(final int member) {
        throw new AssertionError("no member has users");
    }
}
