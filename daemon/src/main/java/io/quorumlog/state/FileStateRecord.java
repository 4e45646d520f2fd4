package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.raft.Membership;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * View of a {@code FILE_STATE} record: a snapshot of the state after all entries before its file. It allows the file to
 * be the first one of a log, and a leader sends it to a follower that needs trimmed entries.
 *
 * <pre>
 *   0             8               16              24         36              44             52
 *  +-------------+---------------+---------------+----------+---------------+--------------+-----------------+
 *  | crc, length |     index     |     term      | time,kind| clusterIdHigh | clusterIdLow | lastClientIndex |
 *  +-------------+---------------+---------------+----------+---------------+--------------+-----------------+
 *
 *   60              68      70      72
 *  +---------------+-------+-------+-------------
 *  | trimmedBefore | level | count | sections …
 *  +---------------+-------+-------+-------------
 * </pre>
 *
 * {@code index}, {@code term} and the time are those of the last entry before the file, which is committed.
 * {@code lastClientIndex} is that of the last client entry up to there, 0 if there is none. A section has its kind
 * (2 B), two zeros, its length (4 B), and its bytes; {@code count} tells how many there are. Section 1 holds the
 * founders' ids (2 B each). Section 2 holds the start of the table's last checkpoint (8 B), and section 3 the index (8 B)
 * and payload of the last {@code MEMBERS} entry, if they exist. Section 4 holds {@link NeededFrom} (8 B) if it differs
 * from section 2. Section 5 holds the
 * {@link CompactionState} (8 B) if it was ever set, and section 6 the {@link PlainTrimPoint} (8 B) if it differs from
 * {@code trimmedBefore}. Readers skip unknown sections.
 */
public final class FileStateRecord {
    static final int CLUSTER_ID_HIGH_OFFSET = LogRecord.HEADER_LENGTH;
    static final int CLUSTER_ID_LOW_OFFSET = CLUSTER_ID_HIGH_OFFSET + SIZE_OF_LONG;
    static final int LAST_CLIENT_INDEX_OFFSET = CLUSTER_ID_LOW_OFFSET + SIZE_OF_LONG;
    static final int TRIMMED_BEFORE_OFFSET = LAST_CLIENT_INDEX_OFFSET + SIZE_OF_LONG;
    static final int LEVEL_OFFSET = TRIMMED_BEFORE_OFFSET + SIZE_OF_LONG;
    static final int SECTION_COUNT_OFFSET = LEVEL_OFFSET + SIZE_OF_SHORT;
    static final int SECTIONS_OFFSET = SECTION_COUNT_OFFSET + SIZE_OF_SHORT;

    static final int SECTION_HEADER_LENGTH = 2 * SIZE_OF_SHORT + SIZE_OF_INT;
    static final int MEMBERS_SECTION = 1;
    static final int CHECKPOINT_SECTION = 2;
    static final int MEMBERSHIP_SECTION = 3;
    static final int NEEDED_FROM_SECTION = 4;
    static final int COMPACTION_SECTION = 5;
    static final int PLAIN_TRIM_SECTION = 6;

    /** Bytes of the longest record that this program writes. */
    public static final int MAX_LENGTH = SECTIONS_OFFSET
            + 6 * SECTION_HEADER_LENGTH
            + Handshake.MAX_MEMBERS * SIZE_OF_SHORT
            + 5 * SIZE_OF_LONG
            + MembersEntry.MAX_LENGTH;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private int membersOffset;
    private int membersLength;
    private long checkpointStart;
    private long neededFrom;
    private long compaction;
    private long plainTrimmedBefore;
    private @Nullable Membership membership;

    /** Wraps a complete record whose checksum has been verified. */
    public FileStateRecord wrap(final DirectBuffer record) {
        buffer.wrap(record);
        membersOffset = 0;
        checkpointStart = 0;
        neededFrom = 0;
        compaction = 0;
        plainTrimmedBefore = 0;
        membership = null;
        return this;
    }

    /** Checks that the sections fill the record exactly and include the members. Call it before any accessor. */
    public boolean isWellFormed() {
        final int length = buffer.capacity();
        if (length < SECTIONS_OFFSET || (clusterIdHigh() | clusterIdLow()) == 0 || level() < Level.RETENTION) {
            return false;
        }
        int at = SECTIONS_OFFSET;
        for (int left = Short.toUnsignedInt(buffer.getShort(SECTION_COUNT_OFFSET, LITTLE_ENDIAN)); left > 0; left--) {
            if (length - at < SECTION_HEADER_LENGTH) {
                return false;
            }
            final int sectionLength = buffer.getInt(at + 2 * SIZE_OF_SHORT, LITTLE_ENDIAN);
            if (sectionLength < 0 || sectionLength > length - at - SECTION_HEADER_LENGTH) {
                return false;
            }
            if (buffer.getShort(at, LITTLE_ENDIAN) == MEMBERS_SECTION) {
                membersOffset = at + SECTION_HEADER_LENGTH;
                membersLength = sectionLength;
            } else if (buffer.getShort(at, LITTLE_ENDIAN) == CHECKPOINT_SECTION) {
                if (sectionLength != SIZE_OF_LONG) {
                    return false;
                }
                checkpointStart = buffer.getLong(at + SECTION_HEADER_LENGTH, LITTLE_ENDIAN);
            } else if (buffer.getShort(at, LITTLE_ENDIAN) == COMPACTION_SECTION && sectionLength == SIZE_OF_LONG) {
                compaction = buffer.getLong(at + SECTION_HEADER_LENGTH, LITTLE_ENDIAN);
            } else if (buffer.getShort(at, LITTLE_ENDIAN) == PLAIN_TRIM_SECTION) {
                if (sectionLength != SIZE_OF_LONG) {
                    return false;
                }
                plainTrimmedBefore = buffer.getLong(at + SECTION_HEADER_LENGTH, LITTLE_ENDIAN);
            } else if (buffer.getShort(at, LITTLE_ENDIAN) == NEEDED_FROM_SECTION) {
                if (sectionLength != SIZE_OF_LONG) {
                    return false;
                }
                neededFrom = buffer.getLong(at + SECTION_HEADER_LENGTH, LITTLE_ENDIAN);
            } else if (buffer.getShort(at, LITTLE_ENDIAN) == MEMBERSHIP_SECTION
                    && !readMembership(at + SECTION_HEADER_LENGTH, sectionLength)) {
                return false;
            }
            at += SECTION_HEADER_LENGTH + sectionLength;
        }
        return at == length && membersOffset > 0 && membersLength > 0 && membersLength % SIZE_OF_SHORT == 0;
    }

    private boolean readMembership(final int offset, final int length) {
        final MembersEntry entry = MembersEntry.decode(buffer, offset + SIZE_OF_LONG, length - SIZE_OF_LONG);
        if (entry == null) {
            return false;
        }
        membership = Membership.of(entry, buffer.getLong(offset, LITTLE_ENDIAN));
        return membership.index() > 1 && membership.index() <= index();
    }

    /** The last membership change before the file, or null if there is none. */
    public @Nullable Membership membership() {
        return membership;
    }

    /** Index of the last entry before the file. */
    public long index() {
        return buffer.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    /** That entry's term. */
    public long term() {
        return buffer.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
    }

    /** That entry's timestamp. */
    public long timestampMs() {
        return buffer.getLong(LogRecord.TIMESTAMP_OFFSET, LITTLE_ENDIAN);
    }

    long clusterIdHigh() {
        return buffer.getLong(CLUSTER_ID_HIGH_OFFSET, LITTLE_ENDIAN);
    }

    long clusterIdLow() {
        return buffer.getLong(CLUSTER_ID_LOW_OFFSET, LITTLE_ENDIAN);
    }

    public long lastClientIndex() {
        return buffer.getLong(LAST_CLIENT_INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public long trimmedBefore() {
        return buffer.getLong(TRIMMED_BEFORE_OFFSET, LITTLE_ENDIAN);
    }

    /** See {@link PlainTrimPoint}. */
    public long plainTrimmedBefore() {
        return plainTrimmedBefore == 0 ? trimmedBefore() : plainTrimmedBefore;
    }

    /** See {@link CheckpointStart}. */
    public long checkpointStart() {
        return checkpointStart;
    }

    /** See {@link NeededFrom}. */
    public long neededFrom() {
        return neededFrom == 0 ? checkpointStart : neededFrom;
    }

    long compaction() {
        return compaction;
    }

    public int level() {
        return Short.toUnsignedInt(buffer.getShort(LEVEL_OFFSET, LITTLE_ENDIAN));
    }

    /** The cluster's identity. Allocates. */
    public ClusterIdentity cluster() {
        return new ClusterIdentity(
                clusterIdHigh(),
                clusterIdLow(),
                ClusterIdentity.decodeMembers(buffer, membersOffset, membersLength / SIZE_OF_SHORT));
    }

    /** The whole record. */
    public DirectBuffer buffer() {
        return buffer;
    }
}
