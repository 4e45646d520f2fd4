package io.quorumlog.connection;

/** The setting {@code forward}. */
public enum ForwardMode {
    ON,
    OFF,
    /** Like {@link #ON}, and the node calls itself a master, for libraries that never write to a replica. */
    AS_MASTER
}
