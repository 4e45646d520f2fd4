package io.quorumlog.state;

import io.quorumlog.codec.record.CheckpointEntry;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * The index from which the replicated table needs the log: its last checkpoint's start, or the oldest live message of a
 * stream if that is lower. {@code CHECKPOINT} entries raise it. It is 0 if the table has never been used.
 */
public final class NeededFrom extends MonotonicValue {
    NeededFrom() {
        super(0);
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.CHECKPOINT) {
            add(index, CheckpointEntry.neededFrom(payload, offset, length));
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        snapshot.neededFrom(value());
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.neededFrom());
    }
}
