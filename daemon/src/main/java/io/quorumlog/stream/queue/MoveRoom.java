package io.quorumlog.stream.queue;

import org.jspecify.annotations.Nullable;

/** The disk space for due messages and dead letters. They get more than producers do, because only moving them empties a queue. */
public interface MoveRoom {
    /** Why no message can move after this iteration has written so many bytes; null if one can. */
    @Nullable
    String refusal(long writtenBytes, long nowNs);
}
