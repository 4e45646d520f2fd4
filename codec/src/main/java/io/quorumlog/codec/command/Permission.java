package io.quorumlog.session;

/** What a client may do, from little to much. Each rank may do what those before it may. */
public enum Rank {
    /** To say who it is. */
    NONE,
    /** All that changes nothing. */
    READ,
    /** To append entries. */
    APPEND,
    /** What concerns the whole cluster: its leader, its level, and which entries it keeps. */
    ADMIN;

    /** Whether who has this rank may do what takes another one. */
    boolean covers(final Rank needed) {
        return ordinal() >= needed.ordinal();
    }
}
