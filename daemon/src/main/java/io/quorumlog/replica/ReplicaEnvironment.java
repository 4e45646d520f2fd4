package io.quorumlog.replica;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.PendingText;

/**
 * The node around a replica. It tells the replica what clients may ask about the node, and takes what an operator
 * should see.
 */
public interface ReplicaEnvironment {
    /** Whether a connection to that member stands. */
    boolean isConnected(int member);

    /** Whether that connection is encrypted. */
    default boolean isEncrypted(final int member) {
        return false;
    }

    /** Clients connected now. */
    long clientConnections();

    /** Flushes of the log since the start. */
    long flushesTotal();

    /** The disk that holds the log. */
    DiskSpace diskSpace();

    /** The disk is full, and retention has freed nothing: the node is to stop. */
    default void onDiskFull() {}

    /** What was last {@linkplain #save saved}. Asked once, at the start. */
    default KnownPeers knownPeers() {
        return KnownPeers.NONE;
    }

    /** Stores what is known of the other members. Must not block. */
    default void save(final KnownPeers known) {}

    /** Entries have been trimmed; {@code report} says which and why. */
    default void onTrim(final String report) {}

    /** A retention setting does not do what it says. */
    default void onRetentionWarning(final String text) {}

    /** A retention setting can't work. */
    default void onRetentionError(final String text) {}

    /** Microseconds since 1970, at the moment of the call. */
    long epochMicros();

    /** Begins to write what METRICS shows, on another thread. */
    PendingText metrics();

    /** Who is served on the client port. The same object for as long as nothing changes. */
    default AccessPolicy guard() {
        return AccessPolicy.OPEN;
    }

    /**
     * A client has begun something that concerns the whole cluster. Where nobody keeps a log, nothing happens.
     *
     * @param deed its command with the argument
     * @param user null if the client did not say who it is
     * @param address of the client
     */
    default void onAudit(final String deed, final String user, final String address) {}

    /** This member did not vote for a candidate, only because it is blank; {@code reason} in words. */
    void onVoteWithheld(int candidate, long term, String reason);

    /**
     * A message to a member and its answer take longer than the election timeout, so that elections may find no winner.
     * Told once a member, unless it turns out to be farther away.
     *
     * @param fittingTimeoutNs an election timeout that is long enough
     */
    void onFarMember(int member, long roundTripNs, long fittingTimeoutNs);

    /** This member is no longer blank: {@code leaderId} has brought it up to date, or founds the cluster. */
    void onBlanknessEnded(long term, int leaderId);

    /**
     * The next entry that a member lacks can't be sent to it: {@code max-entry-bytes} is smaller now than when the
     * entry was appended. Called at each attempt.
     */
    void onEntryTooLarge(int member, long index, int payloadBytes);

    /** Role, term or known leader changed. */
    void onRole(RoleKind role, long term, int leaderId, String reason);
}
