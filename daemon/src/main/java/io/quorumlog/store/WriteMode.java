package io.quorumlog.store;

import org.jspecify.annotations.NullMarked;

/** How records get from the write buffer into their file. Both modes write the same records at the same offsets. */
@NullMarked
public enum WriteMode {
    /** Through Chronicle's appender and its memory mapping. */
    MAPPED,
    /** With {@code pwrite}, a batch at a time, which takes less CPU time. */
    DIRECT
}
