package io.quorumlog.state;

import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * Passes control entries to the {@link StateComponent}s and assembles their snapshot. Live appends and recovery both
 * use it; client and table entries bypass it. To add replicated state, add a component here and its kind to {@link RecordKind}.
 */
public final class StateMachine {
    private final ClusterState cluster = new ClusterState();
    private final FeatureLevel level = new FeatureLevel();
    private final TrimPoint trimPoint = new TrimPoint();
    private final PlainTrimPoint plainTrimPoint = new PlainTrimPoint();
    private final CheckpointStart checkpoint = new CheckpointStart();
    private final NeededFrom neededFrom = new NeededFrom();
    private final MembershipState membership = new MembershipState();
    private final CompactionState compaction = new CompactionState();
    private final StateComponent[] components = {
        cluster, level, trimPoint, plainTrimPoint, checkpoint, neededFrom, membership, compaction
    };

    /** Returns true if startup must read an entry of this kind, because the file headers do not record its effect. */
    public static boolean needsReplay(final byte kind) {
        return kind != RecordKind.CLIENT && kind != RecordKind.NO_OP && kind != RecordKind.CLUSTER;
    }

    /** Applies a control entry tentatively. */
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        for (final StateComponent component : components) {
            component.append(kind, index, payload, offset, length);
        }
    }

    /** Undoes the uncommitted entries from an index on. */
    public void truncateFrom(final long index) {
        for (final StateComponent component : components) {
            component.truncateFrom(index);
        }
    }

    public void commitUpTo(final long index) {
        for (final StateComponent component : components) {
            component.commitUpTo(index);
        }
    }

    /** Writes the committed state. */
    public void writeSnapshot(final SnapshotWriter snapshot) {
        for (final StateComponent component : components) {
            component.writeSnapshot(snapshot);
        }
    }

    public void restore(final FileStateRecord snapshot) {
        for (final StateComponent component : components) {
            component.restore(snapshot);
        }
    }

    public ClusterState cluster() {
        return cluster;
    }

    public FeatureLevel level() {
        return level;
    }

    public TrimPoint trimPoint() {
        return trimPoint;
    }

    public PlainTrimPoint plainTrimPoint() {
        return plainTrimPoint;
    }

    public CheckpointStart checkpoint() {
        return checkpoint;
    }

    public NeededFrom neededFrom() {
        return neededFrom;
    }

    public MembershipState membership() {
        return membership;
    }

    public CompactionState compaction() {
        return compaction;
    }
}
