package io.quorumlog.log.format;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * View of a {@code FILE_HEADER}, the first record of every file. It identifies the file's owner and records the state
 * before the file, so that the file can be interpreted without its predecessors.
 *
 * <pre>
 *   0             8               16              24               32         36              44       48       52
 *  +-------------+---------------+---------------+----------------+----------+---------------+--------+--------+
 *  | crc, length |   prevIndex   |   prevTerm    | prevTimestamp  | kind, …  |     magic     | format |  file  |
 *  +-------------+---------------+---------------+----------------+----------+---------------+--------+--------+
 *
 *   52       56       60              68              76              84              92              100
 *  +--------+--------+---------------+---------------+---------------+---------------+---------------+
 *  | nodeId |votedFor|     term      |  commitIndex  | clusterIdHigh | clusterIdLow  | flushedBefore |
 *  +--------+--------+---------------+---------------+---------------+---------------+---------------+
 *
 *   100             108     110
 *  +---------------+-------+-----------+-------+----------------
 *  | prevPosition  | count | ids (2 B) | flags | prevStateOffset
 *  +---------------+-------+-----------+-------+----------------
 * </pre>
 *
 * {@code magic} is {@code QLOGFILE}. {@code format} is the cluster's {@link Level} when the file was started, and
 * {@code file} is the file's own number. {@code prevIndex}, {@code prevTerm} and {@code prevTimestamp} describe the
 * last entry before the file, and are 0 if there is none. {@code prevPosition} is the position of the previous file's
 * last record (its {@code FILE_INDEX}), or -1 in the first file of a new log. The cluster ID is zero until its entry is
 * committed. {@code flushedBefore} is as in {@link HardStateRecord}. The member IDs are in ascending order. They
 * are those of the founders, or the configured ones while the cluster ID is zero.
 *
 * <p>The fields after the IDs exist from format 2 on. Bit 0 of {@code flags} means that this file resets the log to a
 * snapshot: its {@code FILE_STATE} is the next record, {@code prevIndex} and the related fields come from that record,
 * and all earlier files must be deleted. The higher bits are the {@code flags} of a {@link HardStateRecord}, because
 * this may be the only remaining file and contain no hard state yet. {@code prevStateOffset} (4 B) is the offset of the
 * previous file's {@code FILE_STATE}, or 0 if it has none.
 */
public final class FileHeaderRecord {
    /** "QLOGFILE" in little-endian byte order. */
    public static final long MAGIC = 0x454C_4946_474F_4C51L;
    /** The newest format that this version can read. */
    public static final int NEWEST_FORMAT = Level.NEWEST;

    static final int MAGIC_OFFSET = LogRecord.HEADER_LENGTH;
    public static final int FORMAT_OFFSET = MAGIC_OFFSET + SIZE_OF_LONG;
    public static final int FILE_OFFSET = FORMAT_OFFSET + SIZE_OF_INT;
    static final int NODE_ID_OFFSET = FILE_OFFSET + SIZE_OF_INT;
    static final int VOTED_FOR_OFFSET = NODE_ID_OFFSET + SIZE_OF_INT;
    static final int TERM_OFFSET = VOTED_FOR_OFFSET + SIZE_OF_INT;
    static final int COMMIT_INDEX_OFFSET = TERM_OFFSET + SIZE_OF_LONG;
    static final int CLUSTER_ID_HIGH_OFFSET = COMMIT_INDEX_OFFSET + SIZE_OF_LONG;
    public static final int CLUSTER_ID_LOW_OFFSET = CLUSTER_ID_HIGH_OFFSET + SIZE_OF_LONG;
    static final int FLUSHED_BEFORE_OFFSET = CLUSTER_ID_LOW_OFFSET + SIZE_OF_LONG;
    public static final int PREV_POSITION_OFFSET = FLUSHED_BEFORE_OFFSET + SIZE_OF_LONG;
    static final int MEMBER_COUNT_OFFSET = PREV_POSITION_OFFSET + SIZE_OF_LONG;
    static final int MEMBERS_OFFSET = MEMBER_COUNT_OFFSET + SIZE_OF_SHORT;
    /** Maximum length of the record. */
    public static final int MAX_LENGTH =
            MEMBERS_OFFSET + Handshake.MAX_MEMBERS * SIZE_OF_SHORT + SIZE_OF_SHORT + SIZE_OF_INT;

    /** Length of the fields after the member IDs, from format 2 on. */
    private static final int FORMAT_2_FIELDS_LENGTH = SIZE_OF_SHORT + SIZE_OF_INT;

    private static final int RESETS_LOG = 1;
    private static final int HARD_STATE_SHIFT = 1;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /**
     * The log's state before a file's first entry.
     *
     * @param cluster the committed cluster identity, or null
     */
    public record State(
            int format, ClusterIdentity cluster, long term, int votedFor, long commitIndex, int hardStateFlags) {}

    /**
     * Writes the payload of the record that starts at {@code offset}.
     *
     * @param resetsLog allowed only from format 2 on
     * @param prevStateOffset written only from format 2 on
     * @return length of the whole record
     */
    public static int encodePayload(
            final MutableDirectBuffer target,
            final int offset,
            final int file,
            final NodeIdentity identity,
            final State state,
            final long flushedBefore,
            final long prevPosition,
            final boolean resetsLog,
            final int prevStateOffset) {
        final int format = state.format();
        final ClusterIdentity cluster = state.cluster();
        target.putLong(offset + MAGIC_OFFSET, MAGIC, LITTLE_ENDIAN);
        target.putInt(offset + FORMAT_OFFSET, format, LITTLE_ENDIAN);
        target.putInt(offset + FILE_OFFSET, file, LITTLE_ENDIAN);
        target.putInt(offset + NODE_ID_OFFSET, identity.nodeId(), LITTLE_ENDIAN);
        target.putInt(offset + VOTED_FOR_OFFSET, state.votedFor(), LITTLE_ENDIAN);
        target.putLong(offset + TERM_OFFSET, state.term(), LITTLE_ENDIAN);
        target.putLong(offset + COMMIT_INDEX_OFFSET, state.commitIndex(), LITTLE_ENDIAN);
        target.putLong(offset + CLUSTER_ID_HIGH_OFFSET, cluster == null ? 0 : cluster.high(), LITTLE_ENDIAN);
        target.putLong(offset + CLUSTER_ID_LOW_OFFSET, cluster == null ? 0 : cluster.low(), LITTLE_ENDIAN);
        target.putLong(offset + FLUSHED_BEFORE_OFFSET, flushedBefore, LITTLE_ENDIAN);
        target.putLong(offset + PREV_POSITION_OFFSET, prevPosition, LITTLE_ENDIAN);
        final Membership members = cluster == null ? identity.membership() : cluster.membership();
        target.putShort(offset + MEMBER_COUNT_OFFSET, (short) members.size(), LITTLE_ENDIAN);
        final int length = MEMBERS_OFFSET + ClusterIdentity.encodeMembers(members, target, offset + MEMBERS_OFFSET);
        if (format == Level.FIRST) {
            return length;
        }
        final int flags = (resetsLog ? RESETS_LOG : 0) | state.hardStateFlags() << HARD_STATE_SHIFT;
        target.putShort(offset + length, (short) flags, LITTLE_ENDIAN);
        target.putInt(offset + length + SIZE_OF_SHORT, prevStateOffset, LITTLE_ENDIAN);
        return length + FORMAT_2_FIELDS_LENGTH;
    }

    /** Wraps a whole record. The caller must have checked that it has at least {@link #FILE_OFFSET} bytes. */
    public FileHeaderRecord wrap(final DirectBuffer record) {
        buffer.wrap(record);
        return this;
    }

    /**
     * Whether the length and magic match a header in a supported format. Until this is known, only the magic and the
     * format may be read.
     */
    public boolean isWellFormed() {
        return buffer.capacity() >= MEMBERS_OFFSET
                && magic() == MAGIC
                && format() >= Level.FIRST
                && buffer.capacity() == membersEnd() + (format() == Level.FIRST ? 0 : FORMAT_2_FIELDS_LENGTH);
    }

    private int membersEnd() {
        return MEMBERS_OFFSET + memberCount() * SIZE_OF_SHORT;
    }

    /** Whether this file resets the log to a snapshot. */
    public boolean resetsLog() {
        return format() > Level.FIRST && (buffer.getShort(membersEnd(), LITTLE_ENDIAN) & RESETS_LOG) != 0;
    }

    /** The {@link HardStateRecord#flags()} when the file was started. Valid only from format 2 on. */
    public int hardStateFlags() {
        return buffer.getShort(membersEnd(), LITTLE_ENDIAN) >> HARD_STATE_SHIFT;
    }

    /** Offset of the previous file's {@code FILE_STATE}, or 0 if it has none or the offset is unknown. */
    public int prevStateOffset() {
        return format() > Level.FIRST ? buffer.getInt(membersEnd() + SIZE_OF_SHORT, LITTLE_ENDIAN) : 0;
    }

    public long prevIndex() {
        return buffer.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public long prevTerm() {
        return buffer.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
    }

    public long prevTimestampMs() {
        return buffer.getLong(LogRecord.TIMESTAMP_OFFSET, LITTLE_ENDIAN);
    }

    public long magic() {
        return buffer.getLong(MAGIC_OFFSET, LITTLE_ENDIAN);
    }

    public int format() {
        return buffer.getInt(FORMAT_OFFSET, LITTLE_ENDIAN);
    }

    public int file() {
        return buffer.getInt(FILE_OFFSET, LITTLE_ENDIAN);
    }

    public int nodeId() {
        return buffer.getInt(NODE_ID_OFFSET, LITTLE_ENDIAN);
    }

    public int votedFor() {
        return buffer.getInt(VOTED_FOR_OFFSET, LITTLE_ENDIAN);
    }

    public long term() {
        return buffer.getLong(TERM_OFFSET, LITTLE_ENDIAN);
    }

    public long commitIndex() {
        return buffer.getLong(COMMIT_INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public long clusterIdHigh() {
        return buffer.getLong(CLUSTER_ID_HIGH_OFFSET, LITTLE_ENDIAN);
    }

    public long clusterIdLow() {
        return buffer.getLong(CLUSTER_ID_LOW_OFFSET, LITTLE_ENDIAN);
    }

    public long flushedBefore() {
        return buffer.getLong(FLUSHED_BEFORE_OFFSET, LITTLE_ENDIAN);
    }

    public long prevPosition() {
        return buffer.getLong(PREV_POSITION_OFFSET, LITTLE_ENDIAN);
    }

    int memberCount() {
        return Short.toUnsignedInt(buffer.getShort(MEMBER_COUNT_OFFSET, LITTLE_ENDIAN));
    }

    /** Allocates. */
    public Membership membership() {
        return ClusterIdentity.decodeMembers(buffer, MEMBERS_OFFSET, memberCount());
    }
}
