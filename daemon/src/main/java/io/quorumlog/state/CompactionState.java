package io.quorumlog.state;

import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * The cluster's {@link Compaction} mode. From level 6 on, a {@code CLUSTER} or {@code LEVEL} entry may end with one more byte, which
 * sets it. So a new cluster gets its mode in the same step as the level that allows it. The value is that entry's index, followed by
 * that byte.
 */
public final class CompactionState extends MonotonicValue {
    CompactionState() {
        super(0);
    }

    /** The committed mode. */
    public Compaction mode() {
        return Compaction.of((byte) value());
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if ((kind == RecordKind.CLUSTER || kind == RecordKind.LEVEL) && length % 2 == 1) {
            add(index, index << Byte.SIZE | Byte.toUnsignedInt(payload.getByte(offset + length - 1)));
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        if (value() > 0) {
            snapshot.compaction(value());
        }
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.compaction());
    }
}
