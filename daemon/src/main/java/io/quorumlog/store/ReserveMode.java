package io.quorumlog.store;

/** What an open log does about its {@link SpaceReserve}. */
public enum ReserveMode {
    /** Leaves it alone; for tools that are not a node. */
    IGNORE,
    /** Allocates it and never uses it. Without retention, the space would only postpone the stop. */
    KEEP,
    /** Uses it when the disk is full, so that retention can free space. */
    USE
}
