package io.quorumlog.replica;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuditKind;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.PendingText;
import io.quorumlog.table.TableLimits;

/**
 * The node that hosts a replica. Supplies the node information that clients can query, and receives the events that an
 * operator should see.
 */
public interface ReplicaEnvironment {
    /** Whether the peer connection to the member is established. */
    boolean isConnected(int member);

    /** Whether the peer connection to the member is encrypted. */
    default boolean isEncrypted(final int member) {
        return false;
    }

    /** Whether a connected member has {@code durability=page-cache}. */
    default boolean isOnPageCache(final int member) {
        return false;
    }

    /** Number of currently connected clients. */
    long clientConnections();

    /** Number of log flushes since startup. */
    long flushesTotal();

    /** The disk that holds the log. */
    DiskSpace diskSpace();

    /** Called when the disk is full and retention has freed nothing. The node must stop. */
    default void onDiskFull() {}

    /** Returns the last {@linkplain #save saved} value. Called once, at startup. */
    default KnownPeers knownPeers() {
        return KnownPeers.NONE;
    }

    /** Persists what is known about the other members. Must not block. */
    default void save(final KnownPeers known) {}

    /** Called when entries have been trimmed; {@code report} says which and why. */
    default void onTrim(final String report) {}

    /** Called when a retention setting does not have its configured effect. */
    default void onRetentionWarning(final String text) {}

    /** Called when a retention setting cannot be satisfied. */
    default void onRetentionError(final String text) {}

    /** Called on a leader that has to start with an empty table, because a damaged log was cut off before its checkpoint. */
    default void onTableLost() {}

    /** Called on a leader whose log was cut off before the removal of messages whose files are already deleted. */
    default void onMessagesMissing() {}

    /** Called at startup, and when the newest known membership changes. */
    default void onMembership(final Membership members) {}

    /** Called when another member reports that this one was removed from the cluster. The node must stop. */
    default void onRemoved(final int reporter) {}

    /** The number of peer connections for which there is memory. */
    default int maxPeers() {
        return Integer.MAX_VALUE;
    }

    /** A batch above this size is sent in parts even if it fits a frame. Only tests lower it. */
    default int batchPartBytes() {
        return Integer.MAX_VALUE;
    }

    /** Called when a group has lost pending messages or rows, or when its policy can't do what it says. */
    default void onGroupWarning(final String report) {}

    /** Called for each mistake that a client may not notice. */
    default void onClientWarning(final String text) {}

    /** The mode of a cluster that this member bootstraps. */
    default Compaction initialCompaction() {
        return Compaction.OFF;
    }

    /** Whether this only member refuses changes, and makes none of its own. */
    default boolean isReadOnly() {
        return false;
    }

    default ForwardMode forwardMode() {
        return ForwardMode.OFF;
    }

    /** Whether this many sessions for other members' clients fit beside this node's own connections. */
    default boolean hasHeapForSessions(final int count) {
        return true;
    }

    default TableLimits tableLimits() {
        return TableLimits.DEFAULT;
    }

    /** Called with the memory that the table is about to take in total. Throws if the node must stop instead. */
    default void beforeTableGrowth(final long bytes) {}

    /** The current time in microseconds since the Unix epoch. */
    long epochMicros();

    /** Starts rendering the METRICS reply on another thread. */
    PendingText metrics();

    /** The access policy of the client port. Returns the same object until the policy changes. */
    default AccessPolicy accessPolicy() {
        return AccessPolicy.OPEN;
    }

    /**
     * Called when a client starts an administrative command that affects the whole cluster. Does nothing by default.
     *
     * @param command the command and its argument
     * @param user null if the client has not authenticated
     * @param address the client's address
     */
    default void onAudit(final AuditKind kind, final String text, final String user, final String address) {}

    /** Must precede each {@link #onAudit}. Returns false if the rate limit leaves that line out. */
    default boolean mayAudit(final AuditKind kind) {
        return true;
    }

    /** An event-loop iteration starts. */
    default void onIteration(final long nowNs) {}

    /** Called when this member refuses a vote only because it is blank; {@code reason} is human-readable. */
    void onVoteWithheld(int candidate, long term, String reason);

    /**
     * Called when the round trip to a member exceeds the election timeout, so that elections may fail. Called once per
     * member, and again only if the round trip turns out to be longer.
     *
     * @param fittingTimeoutNs a sufficient election timeout
     */
    void onFarMember(int member, long roundTripNs, long fittingTimeoutNs);

    /** Called before the end of the blank state is written, so that a node that stops here restarts blank. */
    default void beforeBlankStateEnds(final int leaderId) {}

    /** Called when this member stops being blank: {@code leaderId} brought it up to date or bootstraps the cluster. */
    void onBlankStateEnded(long term, int leaderId);

    /**
     * Called on every attempt to send a member an entry that is too large, because {@code max-entry-bytes} has been
     * lowered since the entry was appended.
     */
    void onEntryTooLarge(int member, long index, int payloadBytes);

    /** Called when the role, the term or the known leader changes. */
    void onRole(RoleKind role, long term, int leaderId, String reason);
}
