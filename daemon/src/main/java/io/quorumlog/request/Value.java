package io.quorumlog.request;

import org.jspecify.annotations.Nullable;

/** A reply that fits in two numbers, so that it needs no allocation. */
public enum Value implements Result.Pending {
    OK,
    QUEUED,
    EMPTY_ARRAY,
    INTEGER,
    /** The ID of a message that the request has added. */
    ADDED_ID,
    /** The number 1, for a message that the request has added. */
    ADDED_ONE,
    /** The code and the serial of a tracked job whose message the request has added. */
    ADDED_JOB;

    /** Whether a {@link Result#value} reports a new message. */
    public static boolean isAddedMessage(final @Nullable Object value) {
        return value == ADDED_ID || value == ADDED_ONE || value == ADDED_JOB;
    }

    public void write(final Replies replies, final long first, final long second) {
        switch (this) {
            case OK -> replies.ok();
            case QUEUED -> replies.queued();
            case EMPTY_ARRAY -> replies.arrayHeader(0);
            case INTEGER -> replies.integer(first);
            case ADDED_ID -> replies.id(first, second);
            case ADDED_ONE -> replies.integer(1);
            case ADDED_JOB -> {
                replies.arrayHeader(2);
                replies.integer(first);
                replies.bulk(Long.toString(second));
            }
        }
    }
}
