package io.quorumlog.command;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import io.quorumlog.writer.Writers;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** All that a client's command can ask of the node. One thread, no call blocks or fails. */
public interface ReplicatedLog {
    /** This node does not lead. */
    long NOT_LEADER = -1;
    /** Not now (a leadership transfer is in progress, or the log is preparing a file): keep the request and try again. */
    long NOT_NOW = -2;

    /**
     * Appends a client's entry if this node leads.
     *
     * @return its index, {@link #NOT_LEADER} or {@link #NOT_NOW}
     */
    long append(DirectBuffer payload, int offset, int length);

    /** Appends atomic batches, on the leader. */
    Proposer proposer();

    Writers writers();

    Streams streams();

    /** How long a disk has been too full for new messages of streams; negative if none is. */
    long diskFullForNs();

    /** Tries to change the members. Only for a leader. */
    ChangeResult changeMembers(ChangeRequest request);

    /** False while this node leads and answers {@link #NOT_NOW}; true otherwise. */
    boolean acceptsAppends();

    /**
     * Whether this node leads and knows all that is committed. A new leader does once an entry of its term is. Before
     * that, it accepts no control entries.
     */
    boolean knowsWhatIsCommitted();

    /**
     * Trims all entries below an index, once the entry that says so is committed.
     *
     * @return index of that entry, {@link #NOT_LEADER} or {@link #NOT_NOW}
     */
    long trim(long firstIndex);

    /**
     * Raises the cluster's {@link io.quorumlog.codec.record.Level}, once the entry that says so is committed.
     *
     * @return index of that entry, {@link #NOT_LEADER} or {@link #NOT_NOW}
     */
    long raiseLevel(int level);

    /** The cluster's {@link io.quorumlog.codec.record.Level}. */
    int level();

    /** The level once all entries in this node's log are committed. */
    int nextLevel();

    /** Index of the first readable, committed entry with at least this timestamp; otherwise the commit index plus one. */
    long firstIndexAt(long timestampMs);

    /** Index of the first entry that readers may have, from 1: all before it are trimmed. */
    long firstIndex();

    /**
     * Timestamp of the first client entry there is; {@link NodeStatus#UNKNOWN} if there is none, or it can't be read. May
     * look into an old file, but only once for each first index.
     */
    long firstTimestampMs();

    /** Index of the entry before the first one that this node still has; 0 if it has all. */
    long baseIndex();

    /** Index of the last client entry in this node's log, committed or not; 0 if there is none. */
    long lastClientIndex();

    /** Index of the last client entry at or below an index, there or trimmed; 0 if there is none. */
    long lastClientIndexAtMost(long index);

    /** Index of the last committed client entry; 0 if there is none. */
    long committedClientIndex();

    long commitIndex();

    /** Term of the entry at an index from {@link #baseIndex()} to {@link #lastIndex()}. */
    long termAt(long index);

    long lastIndex();

    long term();

    RoleKind role();

    /** Id of the leader of the current term; 0 while none is known. */
    int leaderId();

    /**
     * Id of the leader, if clients can be sent to it: this node, or a member with which it is connected. 0 otherwise.
     * By contrast, {@link #leaderId} still names a leader that has just died.
     */
    int reachableLeaderId();

    /**
     * Which members are connected with this node, itself among them: a bit each, in the order of
     * {@link NodeStatus#members}.
     */
    long connectedMembers();

    /**
     * On a leader, the number of connected voters apart from itself that have reported to store the log up to an index.
     *
     * @param mustBeFlushed whether members with {@code durability=page-cache} are left out
     */
    int followersWith(long index, boolean mustBeFlushed);

    /** The index up to which this node's log is flushed; negative with {@code durability=page-cache}. */
    long flushedIndex();

    /** Changes whenever the members, their addresses or their right to vote may have changed. */
    int membersVersion();

    /** Where clients reach a member, {@code host:port}; null if it is no member. */
    @Nullable
    String clientAddress(int member);

    default boolean isLeader() {
        return role() == RoleKind.LEADER;
    }

    /**
     * Begins to confirm that this node still leads (ReadIndex, thesis 6.4).
     *
     * @return a number that {@link #confirmedRead()} reaches when a majority has confirmed the leadership after this
     *     call, and an entry of this term is committed; it has no meaning in a later term. {@link #NOT_LEADER} if this
     *     node does not lead.
     */
    long requestRead();

    /** All reads of the current term up to this number are confirmed; 0 before the first. */
    long confirmedRead();

    /**
     * Begins a linearizable read, on any member.
     *
     * @return a positive number that {@link #freshRead()} reaches when this node has all entries that were committed before
     *     this call; {@link #NOT_LEADER} if the leader's version can't tell it
     */
    long requestFreshRead();

    long freshRead();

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

    /**
     * Moves to the next committed client entry at or after the cursor, checks its checksum, and views it. The cursor
     * is then after that entry. If there is none yet, the cursor is before the first index that may become one.
     *
     * @return false if no such entry is committed
     */
    boolean readEntry(EntryCursor cursor, LogRecord view);

    /**
     * Like {@link #readEntry}, but may leave out the check: the reader has read the entry before, and will check it
     * once more at its end. A reply goes out in pieces, and each piece looks the entry up again. To check a large entry
     * each time would take quadratic time.
     */
    default boolean rereadEntry(final EntryCursor cursor, final LogRecord view) {
        return readEntry(cursor, view);
    }

    /**
     * Like {@link #readEntry}, but looks at the header only, for counting. {@code view} need not cover the payload; the
     * header's length field tells how long that is.
     */
    boolean skipEntry(EntryCursor cursor, LogRecord view);

    /**
     * Moves the cursor to the next committed client entry or message, or else past the commit index.
     *
     * @return false if it has stopped earlier, after a bounded number of other entries
     */
    boolean passInternal(EntryCursor cursor);

    /**
     * Moves the cursor past its entry, which must exist, and returns that until the log is used again.
     *
     * @param isVerified false only for an entry that the caller verifies at another time
     */
    LogRecord nextEntry(EntryCursor cursor, boolean isVerified);

    /** The monotonic clock of this event-loop iteration, in nanoseconds. */
    long nowNs();

    /**
     * How long after the loss of leadership an undecided append is answered UNCERTAIN. By then an election should have
     * brought a leader.
     */
    long uncertainAfterNs();

    /** What EVENTS shows. */
    RecentEvents events();

    /** What STATUS and MEMBERS show. */
    NodeStatus status();

    /** Begins to write what METRICS shows, on another thread. */
    PendingText metrics();

    /**
     * Logs an administrative command.
     *
     * @param command with its argument
     * @param user null for an anonymous client
     * @param address of the client
     */
    default void onAudit(final String command, final @Nullable String user, final String address) {}
}
