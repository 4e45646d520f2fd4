package io.quorumlog.codec.command;

/** What a client may do. Each permission includes the ones before it. */
public enum Permission {
    /** Only to log in. */
    NONE,
    /** Everything that changes nothing. */
    READ,
    /** To append entries. */
    APPEND,
    /** To change the leader, the feature level, and which entries are retained. */
    ADMIN;

    /** Whether this permission includes the required one. */
    public boolean implies(final Permission required) {
        return compareTo(required) >= 0;
    }
}
