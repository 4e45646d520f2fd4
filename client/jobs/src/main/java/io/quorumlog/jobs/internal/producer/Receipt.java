package io.quorumlog.jobs.internal.producer;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.util.List;

/**
 * The answer to a send or a submission.
 *
 * @param isAdded false if a submission was a duplicate or a replacement
 */
public record Receipt(String id, boolean isAdded) {
    /** Decodes the reply to a job's command, or throws that reply's error. */
    static Receipt of(final NewJob job, final Reply reply) {
        if (reply instanceof Reply.Nothing) {
            throw QueueSetup.missing(job.stream(), job.queue());
        }
        if (!job.isTracked()) {
            return new Receipt(Replies.text(reply), true);
        }
        final List<Reply> parts = Replies.list(reply);
        return new Receipt(Replies.text(parts.get(1)) + ":" + job.key(), Replies.number(parts.get(0)) == 1);
    }

    public static List<String> ids(final List<Receipt> receipts) {
        return receipts.stream().map(Receipt::id).toList();
    }
}
