package io.quorumlog.session;

/**
 * A METRICS, from its request to its answer. The text is written only when the client has room for all of it, so that
 * none is kept for clients that don't read.
 */
final class MetricsReply {
    private final ReplicatedLog log;
    private final ReplyOutput output;
    private final Replies replies;
    private PendingText text; // null: not asked for, or answered

    MetricsReply(final ReplicatedLog log, final ReplyOutput output, final Replies replies) {
        this.log = log;
        this.output = output;
        this.replies = replies;
    }

    /** Whether a text is being written. */
    boolean isAwaited() {
        return text != null;
    }

    /** @return whether the request is answered; if not, this is to be called again when the node has made progress */
    boolean answer() {
        final int room = output.room();
        if (room == 0) {
            text = null;
            return false;
        }
        if (room < ReplyOutput.MAX_CLAIM_BYTES) {
            text = null;
            replies.error("ERR there is no memory for the metrics now: clients don't read their replies");
            return true;
        }
        if (text == null) {
            text = log.metrics();
        }
        final byte[] bytes = text.bytes();
        if (bytes == null) {
            return false;
        }
        text = null;
        replies.bulk(bytes);
        return true;
    }
}
