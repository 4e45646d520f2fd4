package io.quorumlog.connection;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.log.PathListing;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import org.jspecify.annotations.Nullable;

/** What the administrative commands change and report. No call blocks or fails. */
public interface Admin {
    /** Tries to change the members. Only for a leader. */
    ChangeResult changeMembers(ChangeRequest request);

    /**
     * Trims all entries below an index, once the entry that says so is committed.
     *
     * @return index of that entry, {@link Consensus#NOT_LEADER} or {@link Consensus#NOT_NOW}
     */
    long trim(long firstIndex);

    /**
     * Raises the cluster's {@link io.quorumlog.codec.record.Level}, once the entry that says so is committed.
     *
     * @return index of that entry, {@link Consensus#NOT_LEADER} or {@link Consensus#NOT_NOW}
     */
    long raiseLevel(int level);

    /** Like {@link #raiseLevel}, for the compaction mode. */
    long setCompaction(Compaction mode);

    /** Makes compaction keep the entries from an index on for a backup. Returns false if Raft accepts nothing now. */
    boolean recordBackup(long index, boolean isDone);

    /**
     * Closes the file that holds an entry, for ERASE CLOSE. Returns the index to which the log must be trimmed so that
     * this member deletes that file, or 0 if the call must be repeated later.
     */
    long closeFileOf(long index);

    /** Why the files below an index can't be erased, with the remedy; null if they can. It may read the log. */
    @Nullable
    String erasureObstacle(long index);

    /** Like {@link #erasureObstacle}, but a lack of disk space does not count. */
    @Nullable
    String copyObstacle(long index);

    /**
     * Copies the live data below an index at once, and trims the log there: now, or after its plain entries are carried. Returns false
     * if Raft accepts nothing now.
     */
    boolean erase(long index);

    /** Starts to list the paths beside the log that may hold messages, and that no erasure deletes. */
    default PathListing findRemnants() {
        return PathListing.EMPTY;
    }

    /**
     * The timestamp of the oldest client entry; {@link NodeStatus#UNKNOWN} if there is none, or it can't be read. This
     * may read an old file, but only once for each first index.
     */
    long firstTimestampMs();

    /**
     * Starts a leadership transfer.
     *
     * @return null if it has started, or else the reason
     */
    @Nullable
    String transferTo(int member);

    /**
     * Whether the target of this node's transfer may still take over. False once this node has stopped leading.
     */
    boolean isTransferring();

    /** What EVENTS shows. */
    RecentEvents events();

    /** What STATUS and MEMBERS show. */
    NodeStatus status();

    /** Starts to format the reply to METRICS on another thread. */
    PendingText metrics();

    /**
     * Logs an administrative command.
     *
     * @param text the command with its arguments, or the refusal
     * @param user null for an anonymous client
     * @param address the client's address
     */
    default void onAudit(final AuditKind kind, final String text, final @Nullable String user, final String address) {}

    /** Logs that the watchdog has ended requests. The lines are rate-limited. */
    default void onRequestsEnded(final String report) {}

    /** Called when a command has deleted data whose disk space may soon be reclaimed. */
    default void onSpaceReleased() {}

    /** Must be called before each {@link #onAudit}. Returns false if the rate limit suppresses that line. */
    default boolean mayAudit(final AuditKind kind, final String client) {
        return true;
    }
}
