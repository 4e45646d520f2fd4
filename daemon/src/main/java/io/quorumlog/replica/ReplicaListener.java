package io.quorumlog.replica;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Receives the events of a replica that an operator should see. Nothing that it does affects the replica. */
@NullMarked
public interface ReplicaListener {
    /** An event-loop iteration starts. */
    void onIteration(long nowNs);

    // Raft.

    /** The role, the term or the known leader has changed. */
    void onRole(RoleKind role, long term, int leaderId, String reason);

    /** Called at startup, and when the newest known membership changes. */
    void onMembership(Membership members);

    /** This member has refused a vote only because it is blank. */
    void onVoteWithheld(int candidate, long term, String reason);

    /** Blank members prevent an election. The report says which members are missing. */
    void onElectionBlocked(String report);

    /** This member is no longer blank: {@code leaderId} has brought it up to date, or bootstraps the cluster. */
    void onBlankStateEnded(long term, int leaderId);

    /**
     * The round trip to a member exceeds the election timeout, so that elections may fail. Called once per member, and again only
     * if the round trip turns out to be longer.
     *
     * @param fittingTimeoutNs a sufficient election timeout
     */
    void onFarMember(int member, long roundTripNs, long fittingTimeoutNs);

    /** Called on every attempt to send an entry that was appended before {@code max-entry-bytes} was lowered. */
    void onEntryTooLarge(int member, long index, int payloadBytes);

    // Data.

    /** Entries have been trimmed. The report says which and why. */
    void onTrim(String report);

    /** A retention setting does not have its configured effect. */
    void onRetentionWarning(String text);

    /** A retention setting cannot be satisfied. */
    void onRetentionError(String text);

    /** This leader has to start with an empty table, because a damaged log was cut off before its checkpoint. */
    void onTableLost();

    /** This leader's log was cut off before the removal of messages whose files are already deleted. */
    void onMessagesMissing();

    /** A group has lost pending messages or rows, or its policy can't do what it says. */
    void onGroupWarning(String report);

    // Clients.

    /** A connected member has had other users than this one for a minute. */
    void onUsersDiffer(int member);

    /** The watchdog has ended requests, because what they waited for made no progress. */
    void onRequestsEnded(String report);

    /** Must precede each {@link #onAudit}. Returns false if the rate limit leaves that line out. */
    boolean mayAudit(AuditKind kind, String client);

    /**
     * A client has sent a command that is logged with its user.
     *
     * @param text the command with its arguments, or the refusal
     * @param user null if the client has not authenticated
     */
    void onAudit(AuditKind kind, String text, @Nullable String user, String address);
}
