package io.quorumlog.session;

import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import org.agrona.DirectBuffer;

/**
 * The text of a PING or ECHO that is too long to be held. It is passed through as it arrives, as fast as its client
 * reads.
 */
final class LongText {
    private final ReplyOutput output;
    private final Replies replies;
    private int left;
    private boolean isAnswered;

    LongText(final ReplyOutput output, final Replies replies) {
        this.output = output;
        this.replies = replies;
    }

    /** Begins to answer with a text of this many bytes. */
    void answer(final int length) {
        replies.bulkHeader(length);
        left = length;
        isAnswered = true;
    }

    /** Begins to throw away a text of this many bytes. */
    void skip(final int length) {
        left = length;
        isAnswered = false;
    }

    /** @return bytes consumed of {@code buffer[offset, limit)} */
    int take(final DirectBuffer buffer, final int offset, final int limit) {
        int position = offset;
        for (int room = output.room(); position < limit && left > 0 && room > 0; room = output.room()) {
            final int piece = Math.min(Math.min(left, limit - position), room);
            if (isAnswered) {
                replies.bytes(buffer, position, piece);
            }
            position += piece;
            left -= piece;
        }
        if (left == 0 && isAnswered) {
            replies.crLf();
        }
        return position - offset;
    }

    /** Whether the whole text was taken. */
    boolean isOver() {
        return left == 0;
    }
}
