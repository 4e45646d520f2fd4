package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/** The cluster's feature {@link Level}. The {@code CLUSTER} entry can set it, and {@code LEVEL} entries raise it. */
public final class FeatureLevel extends MonotonicValue {
    FeatureLevel() {
        super(Level.FIRST);
    }

    /** The version of a record that announces the level at this offset. Programs that lack the level refuse it. */
    public static byte recordVersion(final DirectBuffer payload, final int offset) {
        final int level = Short.toUnsignedInt(payload.getShort(offset, LITTLE_ENDIAN));
        return (byte) Math.max(Level.RETENTION, Math.min(level, LogRecord.VERSION));
    }

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.LEVEL) {
            add(index, Short.toUnsignedInt(payload.getShort(offset, LITTLE_ENDIAN)));
        } else if (kind == RecordKind.CLUSTER) {
            final ClusterIdentity cluster = ClusterIdentity.decode(payload, offset, length);
            if (cluster != null && cluster.level() > Level.FIRST) {
                add(index, cluster.level());
            }
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        snapshot.level((int) value());
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        raiseTo(snapshot.level());
    }
}
