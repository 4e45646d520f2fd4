package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * The index from which the log must be replayed to load the replicated table. {@code CHECKPOINT} entries raise it. It is 0
 * if the table has never been used.
 */
public final class CheckpointStart extends MonotonicValue {
    CheckpointStart() {
        super(0);
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.CHECKPOINT) {
            add(index, payload.getLong(offset, LITTLE_ENDIAN));
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        if (value() > 0) {
            snapshot.checkpointStart(value());
        }
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.checkpointStart());
    }
}
