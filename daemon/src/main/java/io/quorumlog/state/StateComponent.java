package io.quorumlog.state;

import org.agrona.DirectBuffer;

/**
 * One part of the replicated state. It has a tentative view, which includes uncommitted entries and against which a
 * leader validates new ones, and a committed view, which readers see. Implementations use no I/O and no clock.
 */
interface StateComponent {
    /** Applies a control entry to the tentative view. Ignores other components' kinds. The length is already checked. */
    void append(byte kind, long index, DirectBuffer payload, int offset, int length);

    /** Undoes the uncommitted entries from an index on. */
    void truncateFrom(long index);

    /** Applies the entries up to an index to the committed view. */
    void commitUpTo(long index);

    /** Writes the committed view. */
    void writeSnapshot(SnapshotWriter snapshot);

    /** Adopts the committed view from a well-formed snapshot, unless this component already has a later one. */
    void restore(FileStateRecord snapshot);
}
