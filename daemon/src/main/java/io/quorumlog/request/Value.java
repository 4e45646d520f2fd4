package io.quorumlog.request;

/** A reply that fits in two numbers, so that it needs no allocation. */
public enum Value implements Result.Pending {
    OK,
    QUEUED,
    EMPTY_ARRAY,
    INTEGER,
    /** The ID of a message that the request has added. */
    ADDED_ID;

    public void write(final Replies replies, final long first, final long second) {
        switch (this) {
            case OK -> replies.ok();
            case QUEUED -> replies.queued();
            case EMPTY_ARRAY -> replies.arrayHeader(0);
            case INTEGER -> replies.integer(first);
            case ADDED_ID -> replies.id(first, second);
        }
    }
}
