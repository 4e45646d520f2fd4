package io.quorumlog.request;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

final class ResultTest {
    private final Result result = new Result();

    @Test
    void pendingReplyIsForgottenWithItsValue() {
        assertSame(Value.OK, result.ok().pending());
        assertNull(result.ok().error("ERR no").pending());
        assertNull(result.ok().clear().pending());
    }

    @Test
    void shortReplyIsPendingOnlyIfItHasThatType() {
        final PendingReply reply = new PendingReply();

        assertSame(reply, result.reply(reply).pending());
        assertNull(result.reply(Result.NOT_ADDED).pending());
    }

    private record PendingReply() implements Result.Reply, Result.Pending {
        @Override
        public void write(final Replies replies) {
            replies.ok();
        }
    }
}
