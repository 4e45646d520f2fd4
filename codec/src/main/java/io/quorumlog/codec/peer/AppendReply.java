package io.quorumlog.codec.peer;

import static org.agrona.BitUtil.SIZE_OF_LONG;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import org.agrona.MutableDirectBuffer;

/**
 * A follower's answer to {@link AppendEntries}: how far its log is known to agree with the leader's, or where it does
 * not.
 *
 * <pre>
 *   0        16              24              32              40              48              56      58
 *  +--------+---------------+---------------+---------------+---------------+---------------+-------+
 *  | header |  matchIndex   |     round     |   prevIndex   | conflictIndex | conflictTerm  | flags |
 *  +--------+---------------+---------------+---------------+---------------+---------------+-------+
 * </pre>
 *
 * The sender's log up to {@code matchIndex} is durable and verified against this leader's, in a refusal too. The three
 * fields behind {@code round} are for refusals alone: the {@code prevIndex} that did not fit, and the index and term of
 * a hint. The hint is the follower's last entry at or below {@code prevIndex} whose term is at most the leader's
 * {@code prevTerm}. With it the leader passes a whole term at a time.
 */
public final class AppendReply extends PeerMessage {
    public static final int MATCH_INDEX_OFFSET = HEADER_LENGTH;
    public static final int ROUND_OFFSET = MATCH_INDEX_OFFSET + SIZE_OF_LONG;
    public static final int PREV_INDEX_OFFSET = ROUND_OFFSET + SIZE_OF_LONG;
    public static final int CONFLICT_INDEX_OFFSET = PREV_INDEX_OFFSET + SIZE_OF_LONG;
    public static final int CONFLICT_TERM_OFFSET = CONFLICT_INDEX_OFFSET + SIZE_OF_LONG;
    public static final int FLAGS_OFFSET = CONFLICT_TERM_OFFSET + SIZE_OF_LONG;
    public static final int LENGTH = FLAGS_OFFSET + SIZE_OF_SHORT;

    // A follower that knows the size of its disk adds its capacity.
    private static final int FREE_BYTES_OFFSET = LENGTH;
    private static final int DISK_BYTES_OFFSET = FREE_BYTES_OFFSET + SIZE_OF_LONG;
    private static final int FILE_BYTES_OFFSET = DISK_BYTES_OFFSET + SIZE_OF_LONG;
    private static final int TABLE_BYTES_OFFSET = FILE_BYTES_OFFSET + SIZE_OF_LONG;
    private static final int LOG_BYTES_OFFSET = TABLE_BYTES_OFFSET + SIZE_OF_LONG;
    private static final int MAX_LENGTH = LOG_BYTES_OFFSET + SIZE_OF_LONG;

    private static final int REFUSED = 1;
    private static final int BLANK = 2;
    private static final int DISK_SHORT = 4;
    private static final int DISK_NEARLY_FULL = 8;
    private static final int OVER_SIZE_LIMIT = 16;
    private static final int LACKS_SPACE = 32;
    private static final int LOW_MEMORY = 64;

    public AppendReply() {
        super(MessageKind.APPEND_REPLY, LENGTH);
    }

    /** Begins a frame. */
    public AppendReply wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long term) {
        encode(destination, offset, from, term);
        return this;
    }

    /** Up to here the follower's log is durable and equal to the leader's. */
    public long matchIndex() {
        return longAt(MATCH_INDEX_OFFSET);
    }

    public AppendReply matchIndex(final long index) {
        longAt(MATCH_INDEX_OFFSET, index);
        return this;
    }

    /** The newest round of this leader that the follower has seen. */
    public long round() {
        return longAt(ROUND_OFFSET);
    }

    public AppendReply round(final long round) {
        longAt(ROUND_OFFSET, round);
        return this;
    }

    /** Whether the message did not fit behind the follower's log. */
    public boolean isRefused() {
        return flag(FLAGS_OFFSET, REFUSED);
    }

    /** Marks this as a refusal of the message with that {@code prevIndex}. */
    public AppendReply refuse(final long prevIndex, final long conflictIndex, final long conflictTerm) {
        flag(FLAGS_OFFSET, REFUSED, true);
        longAt(PREV_INDEX_OFFSET, prevIndex);
        longAt(CONFLICT_INDEX_OFFSET, conflictIndex);
        longAt(CONFLICT_TERM_OFFSET, conflictTerm);
        return this;
    }

    public long prevIndex() {
        return longAt(PREV_INDEX_OFFSET);
    }

    public long conflictIndex() {
        return longAt(CONFLICT_INDEX_OFFSET);
    }

    public long conflictTerm() {
        return longAt(CONFLICT_TERM_OFFSET);
    }

    /** Whether the follower is blank: it tells what it holds, and none of that counts yet. */
    public boolean isBlank() {
        return flag(FLAGS_OFFSET, BLANK);
    }

    public AppendReply blank(final boolean on) {
        flag(FLAGS_OFFSET, BLANK, on);
        return this;
    }

    /** Whether the follower's disk has less free than it is to have, and no trimmed file is left to delete. */
    public boolean isDiskShort() {
        return flag(FLAGS_OFFSET, DISK_SHORT);
    }

    public AppendReply diskShort(final boolean on) {
        flag(FLAGS_OFFSET, DISK_SHORT, on);
        return this;
    }

    /** Whether the follower's disk is nearly full. */
    public boolean isDiskNearlyFull() {
        return flag(FLAGS_OFFSET, DISK_NEARLY_FULL);
    }

    public AppendReply diskNearlyFull(final boolean on) {
        flag(FLAGS_OFFSET, DISK_NEARLY_FULL, on);
        return this;
    }

    /** Whether the follower's disk is nearly full, its log exceeds {@code retain-bytes}, and it can delete no file. */
    public boolean isOverSizeLimit() {
        return flag(FLAGS_OFFSET, OVER_SIZE_LIMIT);
    }

    public AppendReply overSizeLimit(final boolean on) {
        flag(FLAGS_OFFSET, OVER_SIZE_LIMIT, on);
        return this;
    }

    /** Whether the sender has no vote, and its disk is too small for the log. This never causes a trim. */
    public boolean lacksSpace() {
        return flag(FLAGS_OFFSET, LACKS_SPACE);
    }

    public AppendReply lacksSpace(final boolean on) {
        flag(FLAGS_OFFSET, LACKS_SPACE, on);
        return this;
    }

    /** Whether the sender has too little memory for large transactions. */
    public boolean isLowOnMemory() {
        return flag(FLAGS_OFFSET, LOW_MEMORY);
    }

    public AppendReply lowOnMemory(final boolean on) {
        flag(FLAGS_OFFSET, LOW_MEMORY, on);
        return this;
    }

    /** Adds the sender's free and total disk space, its largest log file, its {@code table-bytes} and its log's size. */
    public void capacity(
            final long freeBytes,
            final long diskBytes,
            final long fileBytes,
            final long tableBytes,
            final long logBytes) {
        longAt(LOG_BYTES_OFFSET, logBytes);
        longAt(FREE_BYTES_OFFSET, freeBytes);
        longAt(DISK_BYTES_OFFSET, diskBytes);
        longAt(FILE_BYTES_OFFSET, fileBytes);
        longAt(TABLE_BYTES_OFFSET, tableBytes);
        frameLength(MAX_LENGTH);
    }

    /** Whether the following values exist. */
    public boolean hasCapacity() {
        return frameLength() >= MAX_LENGTH;
    }

    public long freeBytes() {
        return longAt(FREE_BYTES_OFFSET);
    }

    public long diskBytes() {
        return longAt(DISK_BYTES_OFFSET);
    }

    public long fileBytes() {
        return longAt(FILE_BYTES_OFFSET);
    }

    public long logBytes() {
        return longAt(LOG_BYTES_OFFSET);
    }

    public long tableBytes() {
        return longAt(TABLE_BYTES_OFFSET);
    }

    @Override
    public String toString() {
        return "AppendReply term=" + term() + " match=" + matchIndex() + " round=" + round()
                + (isBlank() ? " blank" : "")
                + (isRefused()
                        ? " refused prev=" + prevIndex() + " hint=" + conflictIndex() + "@" + conflictTerm()
                        : "");
    }
}
