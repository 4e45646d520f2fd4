package io.quorumlog.connection;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.raft.RoleKind;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Raft as commands see it: who leads, how to append, and how to confirm reads. No call blocks or fails. */
public interface Consensus {
    /** This node does not lead. */
    long NOT_LEADER = -1;

    /**
     * The leader accepts no entries now, for example during a leadership transfer or while the log prepares a file. The
     * caller keeps the request and tries again.
     */
    long NOT_NOW = -2;

    /**
     * Appends a client's entry if this node leads.
     *
     * @return its index, {@link #NOT_LEADER} or {@link #NOT_NOW}
     */
    long append(DirectBuffer payload, int offset, int length);

    /** Whether this kind of write should wait, because a disk is too full for it and space may soon be freed. */
    boolean awaitsDisk(DiskUse use, long arrivedNs);

    /** The error if the disks are too full for this kind of write plus {@code bytes}; otherwise null. */
    @Nullable
    String diskError(DiskUse use, int bytes);

    /** Why this leader can't replicate an atomic batch that exceeds one frame; null if it can. */
    @Nullable
    String largeBatchObstacle();

    /** False while this node leads and answers {@link #NOT_NOW}; true otherwise. */
    boolean acceptsAppends();

    /**
     * Whether this node leads and has committed an entry of its term, so that it knows all that is committed. Before
     * that, it accepts no control entries.
     */
    boolean knowsWhatIsCommitted();

    /** Whether this member's entries have got closer to their commit since the previous call. Only the watchdog may ask. */
    boolean hasReplicationAdvanced();

    /** Why this leader may be unable to append or commit, and what to do about it. The text is only for errors and warnings. */
    String commitObstacle();

    /** A clause that says how blank members prevent an election; empty if they do not. */
    String electionObstacle();

    /** Makes this leader answer {@link #NOT_NOW} until its commit index rises. The leader must have uncommitted entries. */
    void pauseAppendsUntilCommit();

    /** The cluster's {@link io.quorumlog.codec.record.Level}. */
    int level();

    /** The level once all entries in this node's log are committed. */
    int nextLevel();

    long term();

    RoleKind role();

    /** The ID of the current term's leader; 0 while none is known. */
    int leaderId();

    /**
     * The leader's ID if clients can be sent to it, because it is this node or is connected to it; otherwise 0. By
     * contrast, {@link #leaderId} still names a leader that has just died.
     */
    int reachableLeaderId();

    /** A bit set of this node and the members that are connected to it, in the order of {@code NodeStatus.members}. */
    long connectedMembers();

    /**
     * On a leader, the number of other connected voters that have reported storing the log up to an index.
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
     * @return a positive number that {@link #freshRead()} reaches when this node has all entries that were committed
     *     before this call
     */
    long requestFreshRead();

    long freshRead();

    /** The newest fresh read for which the leader has named its commit index. This node may not have reached that yet. */
    long answeredFreshRead();

    /** The commit index that the leader has named for {@link #answeredFreshRead}. */
    long answeredReadIndex();

    /** The index up to which this node has stored its log, as it reports to the leader. */
    long durableIndex();

    int memberId();

    /** The monotonic clock of this event-loop iteration, in nanoseconds. */
    long nowNs();

    /**
     * How long after the loss of leadership an undecided append is answered UNCERTAIN. By then an election should have
     * brought a leader.
     */
    long uncertainAfterNs();

    long electionTimeoutNs();
}
