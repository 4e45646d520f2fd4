package io.quorumlog.store;

/** How records get from the write buffer into their file. Both modes write the same records at the same offsets. */
public enum WriteMode {
    /** Through Chronicle's appender and its memory mapping. */
    MAPPED,
    /** With one system call per batch, which takes less CPU time. */
    DIRECT
}
