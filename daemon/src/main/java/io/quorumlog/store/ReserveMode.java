package io.quorumlog.store;

/** How an open log treats its {@link SpaceReserve}. */
public enum ReserveMode {
    /** Leaves the reserve untouched. Used by tools. */
    IGNORE,
    /** Allocates the reserve but never uses it. Without retention or streams, the space would only postpone the shutdown. */
    KEEP,
    /** Uses the reserve when the disk is full, so that retention can free space. */
    USE
}
