package io.quorumlog.store;

/** How an open log treats its {@link SpaceReserve}. */
public enum ReserveMode {
    /** Leaves the reserve untouched. Used by tools. */
    IGNORE,
    /** Uses the reserve when the disk is full, so that a deletion can free space. */
    USE
}
