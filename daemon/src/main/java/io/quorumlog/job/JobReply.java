package io.quorumlog.job;

import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;

/** The reply {@code [code, text]}. As a pending reply, it does not hold up a pipeline. */
record JobReply(long code, String text) implements Result.Reply, Result.Pending {
    @Override
    public void write(final Replies replies) {
        replies.arrayHeader(2);
        replies.integer(code);
        replies.bulk(text);
    }
}
