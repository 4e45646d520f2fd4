package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/** The index below which all entries are trimmed, which {@code TRIM} entries raise. It is 1 if none are trimmed. */
public final class TrimPoint extends MonotonicValue {
    TrimPoint() {
        super(1);
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.TRIM) {
            add(index, payload.getLong(offset, LITTLE_ENDIAN));
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        snapshot.trimmedBefore(value());
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.trimmedBefore());
    }
}
