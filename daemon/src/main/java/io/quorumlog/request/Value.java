package io.quorumlog.request;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Completion;
import io.quorumlog.connection.PendingReplies;

/** A reply that fits in a slot of {@link PendingReplies}, so that it needs no allocation. */
public enum Value implements Completion {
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

    @Override
    public void succeed(final PendingReplies slot, final CommandContext context) {
        write(context.replies(), slot.firstDetail(), slot.secondDetail());
        if (this == ADDED_ID) {
            context.node().traffic().countMessages(1);
        }
    }
}
