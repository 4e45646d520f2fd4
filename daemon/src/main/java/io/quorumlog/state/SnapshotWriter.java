package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Membership;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes the payload of a {@link FileStateRecord} into a reused buffer, after room for the record's header. */
public final class SnapshotWriter {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[FileStateRecord.MAX_LENGTH]);
    private final FileStateRecord view = new FileStateRecord().wrap(buffer);
    private int length;
    private int sections;
    private long checkpointStart;
    private long neededFrom;
    private long plainTrimmedBefore;
    private long membershipIndex;

    /** Starts a new snapshot. */
    public void begin(final long lastClientIndex) {
        buffer.setMemory(0, FileStateRecord.SECTIONS_OFFSET, (byte) 0);
        buffer.putLong(FileStateRecord.LAST_CLIENT_INDEX_OFFSET, lastClientIndex, LITTLE_ENDIAN);
        length = FileStateRecord.SECTIONS_OFFSET;
        sections = 0;
        checkpointStart = 0;
        neededFrom = 0;
        membershipIndex = 0;
    }

    void level(final int level) {
        buffer.putShort(FileStateRecord.LEVEL_OFFSET, (short) level, LITTLE_ENDIAN);
    }

    void trimmedBefore(final long index) {
        buffer.putLong(FileStateRecord.TRIMMED_BEFORE_OFFSET, index, LITTLE_ENDIAN);
    }

    /** Must follow {@link #trimmedBefore}. */
    void plainTrimmedBefore(final long index) {
        if (index != view.trimmedBefore()) {
            buffer.putLong(addSection(FileStateRecord.PLAIN_TRIM_SECTION, Long.BYTES), index, LITTLE_ENDIAN);
        }
        plainTrimmedBefore = index;
    }

    void cluster(final ClusterIdentity cluster) {
        buffer.putLong(FileStateRecord.CLUSTER_ID_HIGH_OFFSET, cluster.high(), LITTLE_ENDIAN);
        buffer.putLong(FileStateRecord.CLUSTER_ID_LOW_OFFSET, cluster.low(), LITTLE_ENDIAN);
        final int offset =
                addSection(FileStateRecord.MEMBERS_SECTION, cluster.membership().size() * SIZE_OF_SHORT);
        ClusterIdentity.encodeMembers(cluster.membership(), buffer, offset);
    }

    void checkpointStart(final long index) {
        buffer.putLong(addSection(FileStateRecord.CHECKPOINT_SECTION, Long.BYTES), index, LITTLE_ENDIAN);
        checkpointStart = index;
    }

    /** Must follow {@link #checkpointStart}. */
    void neededFrom(final long index) {
        if (index != checkpointStart) {
            buffer.putLong(addSection(FileStateRecord.NEEDED_FROM_SECTION, Long.BYTES), index, LITTLE_ENDIAN);
        }
        neededFrom = index;
    }

    void compaction(final long state) {
        buffer.putLong(addSection(FileStateRecord.COMPACTION_SECTION, Long.BYTES), state, LITTLE_ENDIAN);
    }

    void membership(final Membership membership) {
        final byte[] entry = membership.entry().encode();
        final int offset = addSection(FileStateRecord.MEMBERSHIP_SECTION, Long.BYTES + entry.length);
        buffer.putLong(offset, membership.index(), LITTLE_ENDIAN);
        buffer.putBytes(offset + Long.BYTES, entry);
        membershipIndex = membership.index();
    }

    /** Appends a section's header, and returns the offset of its content. */
    private int addSection(final int kind, final int contentLength) {
        buffer.putShort(length, (short) kind, LITTLE_ENDIAN);
        buffer.putShort(length + SIZE_OF_SHORT, (short) 0, LITTLE_ENDIAN);
        buffer.putInt(length + 2 * SIZE_OF_SHORT, contentLength, LITTLE_ENDIAN);
        buffer.putShort(FileStateRecord.SECTION_COUNT_OFFSET, (short) ++sections, LITTLE_ENDIAN);
        final int offset = length + FileStateRecord.SECTION_HEADER_LENGTH;
        length = offset + contentLength;
        return offset;
    }

    /** Returns true if a record has the same last client index, trim points, checkpoint, membership and level. */
    public boolean agreesWith(final FileStateRecord record) {
        final Membership membership = record.membership();
        return (membership == null ? 0 : membership.index()) == membershipIndex
                && record.lastClientIndex() == view.lastClientIndex()
                && record.trimmedBefore() == view.trimmedBefore()
                && record.plainTrimmedBefore() == plainTrimmedBefore
                && record.checkpointStart() == checkpointStart
                && record.neededFrom() == neededFrom
                && record.level() == view.level();
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the length of the whole record. Fails if the snapshot is incomplete, since recovery would reject it. */
    public int recordLength() {
        Invariant.check(sections > 0, "a snapshot has no cluster identity");
        return length;
    }

    /** Encodes the same state for another cluster, whose members have never changed. */
    public SnapshotWriter copy(final FileStateRecord source, final ClusterIdentity cluster) {
        begin(source.lastClientIndex());
        cluster(cluster);
        level(source.level());
        trimmedBefore(source.trimmedBefore());
        plainTrimmedBefore(source.plainTrimmedBefore());
        if (source.checkpointStart() > 0) {
            checkpointStart(source.checkpointStart());
            neededFrom(source.neededFrom());
        }
        if (source.compaction() > 0) {
            compaction(source.compaction());
        }
        return this;
    }
}
