package io.quorumlog.request;

import io.quorumlog.codec.command.Command;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request that outlives its bytes, because it may wait for a message, or takes several iterations for a long reply. {@link #poll}
 * needs a table that is ready, and returns a reply, {@link #EMPTY} or a retry.
 */
public interface LongRequest extends Result.Blocking {
    /** The result of an attempt that has found no messages. */
    Result.Reply EMPTY = Replies::nullArray;

    Command command();

    /** The streams that wake it. */
    default List<UnsafeBuffer> names() {
        return List.of();
    }

    /** How long after an attempt without messages one of its {@link #names} may have one, although that stream does not change. */
    default long dueInMs(final int stream) {
        return Long.MAX_VALUE;
    }

    /** Null unless it waits for the messages of a group. Equal for readers that take the same messages. */
    default byte @Nullable [] group() {
        return null;
    }

    /** What it has planned so far, while it runs in parts; otherwise null. */
    default @Nullable ReplyPlan partial() {
        return null;
    }

    /** An estimate of its heap while it is parked. */
    int bytes();

    /** When it stops waiting for a message. */
    default long untilNs(final long arrivedNs) {
        return arrivedNs;
    }

    /** The state that the last attempt saw is committed, or else replaced. */
    default void onDecided(final boolean isCommitted) {}
}
