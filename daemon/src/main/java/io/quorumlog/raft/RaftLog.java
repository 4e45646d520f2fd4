package io.quorumlog.raft;

import io.quorumlog.codec.record.LogRecord;
import org.agrona.DirectBuffer;

/**
 * The log and the hard state as the core sees them: indexes and terms, never payloads. What is appended is in the log
 * at once, and survives a crash only when {@link Raft#onDurable} has reported its record number. All records, entries
 * and hard states alike, go to one stream in the order of the calls, so that a flush that covers one covers all before
 * it.
 *
 * <p>Single-threaded. No call fails: what goes wrong with the disk stops the node.
 */
public interface RaftLog {
    /**
     * Index of the entry before the first one that is there: all up to it are committed, and were trimmed. 0 in a log
     * that has all.
     */
    long baseIndex();

    /** Index of the last entry, there or trimmed; 0 if there is none. */
    long lastIndex();

    /** Term of the last entry; 0 if there is none. */
    long lastTerm();

    /**
     * Term of the entry at an index.
     *
     * @param index {@link #baseIndex()} to {@link #lastIndex()}; the term of 0, before the first entry, is 0
     */
    long termAt(long index);

    /**
     * The greatest index, at most {@code index}, whose entry's term is at most {@code term}; one below
     * {@link #baseIndex()} if there is none. Both sides of a conflict use it to pass whole terms.
     *
     * @param index {@link #baseIndex()} to {@link #lastIndex()}
     */
    long lastIndexWithTermAtMost(long term, long index);

    /**
     * Whether an entry can be appended now. False while no room for it is reserved on the disk, and while a full file
     * waits for the next one to be prepared. The sender then keeps its entries.
     */
    boolean acceptsEntries();

    /** Whether the disk has space for a leader's client entry. A control entry needs only {@link #acceptsEntries}. */
    default boolean hasSpaceForClientEntry() {
        return true;
    }

    /**
     * Whether the disk has space for a leader's entry on this follower.
     *
     * @param batchBytes the size of the atomic batch that the entry starts; 0 for a single entry
     */
    default boolean hasSpaceFor(final LogRecord entry, final int batchBytes) {
        return true;
    }

    /**
     * Whether this member has lost entries that it may have acknowledged, and no leader has brought it up to date
     * since. Such a member is blank.
     */
    boolean hasLostEntries();

    /**
     * The newest membership in the log, committed or not: the founders if there is no {@code MEMBERS} entry, and null if
     * the log is empty. Returns the same object until it changes.
     */
    default Membership membership() {
        return null;
    }

    /** Number of the last record appended, counted from the node's start; whatever kind it was. */
    long lastRecordSeq();

    /**
     * Appends an entry of this leader behind the last one.
     *
     * @param kind an entry kind of {@link io.quorumlog.codec.record.RecordKind}
     * @param timestampMs the leader's wall clock; the log keeps timestamps from decreasing
     * @param hasMore whether the next entry belongs to the same atomic batch
     */
    void appendEntry(
            byte kind, boolean hasMore, long term, long timestampMs, DirectBuffer payload, int offset, int length);

    /** Whether the log, with its uncommitted entries, is below the lowest feature level at which a node serves. */
    default boolean needsRaise() {
        return false;
    }

    /** Makes room for the records of an atomic batch, so that they go into one file. Call it before the first one. */
    default void reserveBatch(final int recordBytes) {}

    /**
     * Appends a leader's entry byte for byte. If its index is not above {@link #lastIndex()}, it supersedes the entry
     * there and drops all behind it. The caller has checked its checksum, and that its index leaves no gap.
     */
    void appendReplicated(LogRecord entry);

    /**
     * Lets the log begin behind an entry of a leader's log that this one does not have. All that it held is given up.
     *
     * @param state the leader's {@code FILE_STATE}, checked: its index and term are those of that entry, which is
     *     committed
     */
    void installSnapshot(LogRecord state);

    /**
     * Appends the hard state.
     *
     * @param blank whether the log began empty, or lost entries, and no leader has brought it up to date since; once
     *     false, it stays so until entries are lost
     */
    void persistHardState(long term, int votedFor, boolean blank);
}
