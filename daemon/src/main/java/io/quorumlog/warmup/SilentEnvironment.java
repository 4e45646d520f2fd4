package io.quorumlog.warmup;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuditKind;
import io.quorumlog.auth.UsersState;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.KnownPeers;
import io.quorumlog.replica.ReplicaHost;
import io.quorumlog.replica.ReplicaListener;
import io.quorumlog.status.PendingText;
import org.jspecify.annotations.Nullable;

/** The surroundings of a replica in memory. They set no limits, and log, count and store nothing. */
public interface SilentEnvironment extends ReplicaHost, ReplicaListener {
    @Override
    default boolean isConnected(final int member) {
        return true;
    }

    @Override
    default boolean isEncrypted(final int member) {
        return false;
    }

    @Override
    default boolean isOnPageCache(final int member) {
        return false;
    }

    @Override
    default long clientConnections() {
        return 0;
    }

    @Override
    default AccessPolicy accessPolicy() {
        return AccessPolicy.OPEN;
    }

    @Override
    default UsersState usersState() {
        return UsersState.of(accessPolicy().users());
    }

    @Override
    default int maxPeers() {
        return Integer.MAX_VALUE;
    }

    @Override
    default boolean hasHeapForSessions(final int count) {
        return true;
    }

    @Override
    default void beforeTableGrowth(final long bytes) {}

    @Override
    default long flushesTotal() {
        return 0;
    }

    @Override
    default KnownPeers knownPeers() {
        return KnownPeers.NONE;
    }

    @Override
    default void save(final KnownPeers known) {}

    @Override
    default void beforeBlankStateEnds(final int leaderId) {}

    @Override
    default long epochMicros() {
        return 0;
    }

    @Override
    default PendingText metrics() {
        return () -> new byte[0];
    }

    @Override
    default void onDamage(final DamagedLogException damage) {}

    @Override
    default void onRemoved(final int reporter) {}

    @Override
    default void onIteration(final long nowNs) {}

    @Override
    default void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {}

    @Override
    default void onMembership(final Membership members) {}

    @Override
    default void onVoteWithheld(final int candidate, final long term, final String reason) {}

    @Override
    default void onBlankStateEnded(final long term, final int leaderId) {}

    @Override
    default void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {}

    @Override
    default void onEntryTooLarge(final int member, final long index, final int payloadBytes) {}

    @Override
    default void onTrim(final String report) {}

    @Override
    default void onRetentionWarning(final String text) {}

    @Override
    default void onRetentionError(final String text) {}

    @Override
    default void onTableLost() {}

    @Override
    default void onMessagesMissing() {}

    @Override
    default void onGroupWarning(final String report) {}

    @Override
    default void onUsersDiffer(final int member) {}

    @Override
    default void onElectionBlocked(final String report) {}

    @Override
    default void onRequestsEnded(final String report) {}

    @Override
    default boolean mayAudit(final AuditKind kind, final String client) {
        return false;
    }

    @Override
    default void onAudit(final AuditKind kind, final String text, final @Nullable String user, final String address) {}
}
