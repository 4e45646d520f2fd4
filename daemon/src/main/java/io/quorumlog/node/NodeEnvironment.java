package io.quorumlog.node;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuditKind;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.net.EventLoop;
import io.quorumlog.node.monitor.MetricsWriter;
import io.quorumlog.node.notice.AuditLogger;
import io.quorumlog.node.notice.BlankStateLogger;
import io.quorumlog.node.notice.ClientWarningLogger;
import io.quorumlog.node.notice.EntrySizeLogger;
import io.quorumlog.node.notice.MembershipLogger;
import io.quorumlog.node.notice.RoleLogger;
import io.quorumlog.node.notice.RoundTripLogger;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.KnownPeers;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.PendingText;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.table.TableLimits;
import java.util.function.IntConsumer;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.SystemEpochMicroClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the replica's queries about the host, and passes its notifications to the loggers. */
record NodeEnvironment(
        EventLoop events,
        FlushThread flushThread,
        DiskSpace diskSpace,
        TableMemory tableMemory,
        Compaction initialCompaction,
        boolean isGathering,
        ForwardMode forwardMode,
        boolean isReadOnly,
        Runnable stopForFullDisk,
        IntConsumer stopForRemoval,
        PeersFile peers,
        UsersWatcher users,
        MetricsWriter metricsWriter,
        RoleLogger roles,
        MembershipLogger membership,
        BlankStateLogger blankState,
        AssumedTrim assumedTrim,
        EntrySizeLogger sizes,
        RoundTripLogger roundTrips,
        AuditLogger audit,
        ClientWarningLogger clientWarnings)
        implements ReplicaEnvironment {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEnvironment.class);
    private static final EpochMicroClock MICROS = new SystemEpochMicroClock();

    @Override
    public boolean isConnected(final int member) {
        return events.isConnected(member);
    }

    @Override
    public boolean isEncrypted(final int member) {
        return events.isEncrypted(member);
    }

    @Override
    public boolean isOnPageCache(final int member) {
        return events.isOnPageCache(member);
    }

    @Override
    public int maxPeers() {
        return events.maxPeers();
    }

    @Override
    public boolean hasHeapForSessions(final int count) {
        return events.hasHeapForSessions(count);
    }

    @Override
    public TableLimits tableLimits() {
        return TableLimits.DEFAULT
                .withTableBytes(tableMemory.tableBytes())
                .withGatherAfterMs(isGathering ? TableLimits.DEFAULT.gatherAfterMs() : 0)
                .withLargeRequests(tableMemory.allowsLargeRequests());
    }

    @Override
    public void beforeTableGrowth(final long bytes) {
        tableMemory.beforeGrowth(bytes);
    }

    @Override
    public long clientConnections() {
        return events.clientConnections();
    }

    @Override
    public long flushesTotal() {
        return flushThread.flushes();
    }

    @Override
    public void onDiskFull() {
        stopForFullDisk.run();
    }

    @Override
    public void onMembership(final Membership members) {
        membership.onMembership(members);
        blankState.onMembership(members);
    }

    @Override
    public void onRemoved(final int reporter) {
        stopForRemoval.accept(reporter);
    }

    @Override
    public KnownPeers knownPeers() {
        return peers.read();
    }

    @Override
    public void save(final KnownPeers known) {
        peers.save(known);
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
    public void onClientWarning(final String text) {
        clientWarnings.onWarning(SystemNanoClock.INSTANCE.nanoTime(), text);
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
    public long epochMicros() {
        return MICROS.microTime();
    }

    @Override
    public PendingText metrics() {
        return metricsWriter.write();
    }

    @Override
    public AccessPolicy accessPolicy() {
        return users.accessPolicy();
    }

    @Override
    public void onAudit(final AuditKind kind, final String text, final String user, final String address) {
        audit.write(kind, text, user, address);
    }

    @Override
    public boolean mayAudit(final AuditKind kind) {
        return audit.permits(kind);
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
    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        roundTrips.onFarMember(member, roundTripNs, fittingTimeoutNs);
    }

    @Override
    public void beforeBlankStateEnds(final int leaderId) {
        assumedTrim.beforeBlankStateEnds(leaderId);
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
}
