package io.quorumlog.node.notice;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.ReplicaListener;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the replica's events to the node's log. */
@NullMarked
public record ReplicaLogger(
        RoleLogger roles,
        MembershipLogger membership,
        BlankStateLogger blankState,
        EntrySizeLogger sizes,
        RoundTripLogger roundTrips,
        AuditLogger audit,
        ClientWarningLogger endedRequests)
        implements ReplicaListener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLogger.class);

    @Override
    public void onMembership(final Membership members) {
        membership.onMembership(members);
        blankState.onMembership(members);
    }

    @Override
    public void onTrim(final String report) {
        LOG.info(report);
    }

    @Override
    public void onGroupWarning(final String report) {
        LOG.warn(report);
    }

    @Override
    public void onRetentionWarning(final String text) {
        LOG.warn(text);
    }

    @Override
    public void onRetentionError(final String text) {
        LOG.error(text);
    }

    @Override
    public void onTableLost() {
        LOG.error("all writers are forgotten and all streams are lost, because this log was cut off before the end of"
                + " their last checkpoint. Named writers restart at sequence number 0, so check the log before you resume"
                + " them. --dump shows the messages that remain on disk");
    }

    @Override
    public void onMessagesMissing() {
        LOG.error(
                "streams lose their oldest messages, because this log was cut off before the entries that had removed or moved"
                        + " them, and their files are already deleted. All other messages stay");
    }

    @Override
    public void onAudit(final AuditKind kind, final String text, final @Nullable String user, final String address) {
        audit.write(kind, text, user, address);
    }

    @Override
    public boolean mayAudit(final AuditKind kind, final String client) {
        return audit.permits(kind, client);
    }

    @Override
    public void onIteration(final long nowNs) {
        audit.onIteration(nowNs);
    }

    @Override
    public void onVoteWithheld(final int candidate, final long term, final String reason) {
        blankState.onVoteWithheld(SystemNanoClock.INSTANCE.nanoTime(), candidate, term, reason);
    }

    @Override
    public void onElectionBlocked(final String report) {
        LOG.info(report);
    }

    @Override
    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        roundTrips.onFarMember(member, roundTripNs, fittingTimeoutNs);
    }

    @Override
    public void onBlankStateEnded(final long term, final int leaderId) {
        blankState.onEnded(term, leaderId);
    }

    @Override
    public void onEntryTooLarge(final int member, final long index, final int payloadBytes) {
        sizes.onEntryTooLarge(SystemNanoClock.INSTANCE.nanoTime(), member, index, payloadBytes);
    }

    @Override
    public void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {
        blankState.onLeader(leaderId);
        roles.onRole(SystemNanoClock.INSTANCE.nanoTime(), role, term, leaderId, reason);
    }

    @Override
    public void onRequestsEnded(final String report) {
        endedRequests.onWarning(SystemNanoClock.INSTANCE.nanoTime(), report);
    }

    @Override
    public void onUsersDiffer(final int member) {
        LOG.warn(
                "member {} has had other users than this one for a minute; install the same users file on all members",
                member);
    }
}
