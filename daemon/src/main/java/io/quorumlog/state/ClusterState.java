package io.quorumlog.state;

import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The cluster's ID and members, which the {@code CLUSTER} entry sets. */
public final class ClusterState implements StateComponent {
    private @Nullable ClusterIdentity identity;
    /** The index of the entry that set {@link #identity}, while that entry is uncommitted; otherwise 0. */
    private long uncommittedIndex;

    ClusterState() {}

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.CLUSTER) {
            identity = ClusterIdentity.decode(payload, offset, length);
            uncommittedIndex = index;
        }
    }

    @Override
    public void truncateFrom(final long index) {
        if (uncommittedIndex != 0 && uncommittedIndex >= index) {
            identity = null;
            uncommittedIndex = 0;
        }
    }

    @Override
    public void commitUpTo(final long index) {
        if (uncommittedIndex <= index) {
            uncommittedIndex = 0;
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        final ClusterIdentity committed = committed();
        if (committed != null) {
            snapshot.cluster(committed);
        }
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        if (identity == null) {
            restore(snapshot.cluster());
        }
    }

    /** Adopts an identity that is known to be committed, although its entry was not read. */
    public void restore(final ClusterIdentity committed) {
        identity = committed;
        uncommittedIndex = 0;
    }

    /** Returns the identity, committed or not. */
    public @Nullable ClusterIdentity latest() {
        return identity;
    }

    public @Nullable ClusterIdentity committed() {
        return uncommittedIndex == 0 ? identity : null;
    }
}
