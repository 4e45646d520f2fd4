package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TrimEntry;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The index below which plain entries are deleted. It is lower than the {@link TrimPoint} if a {@link TrimEntry} has
 * kept some.
 *
 * <p>It can't be a row of the table, because rows are uncommitted, and missing after a snapshot.
 */
@NullMarked
public final class PlainTrimPoint extends MonotonicValue {
    public PlainTrimPoint() {
        super(1);
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.TRIM && !TrimEntry.keepsPlain(length)) {
            add(index, payload.getLong(offset, LITTLE_ENDIAN));
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        snapshot.plainTrimmedBefore(value());
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.plainTrimmedBefore());
    }
}
