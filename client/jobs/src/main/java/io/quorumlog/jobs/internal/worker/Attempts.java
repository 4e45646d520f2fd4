package io.quorumlog.jobs.internal.worker;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.values.Replies;
import java.util.List;

/** Asks for the number of a job's attempt, which a delivery does not tell. */
final class Attempts {
    private Attempts() {}

    static List<Object> command(final HeldJob.Id job, final String group) {
        return List.of("XPENDING", job.queue(), group, job.id(), job.id(), 1);
    }

    /** Returns 0 if the job is no longer pending. */
    static int parse(final List<Reply> rows) {
        if (rows.isEmpty()) {
            return 0;
        }
        final long deliveries = Replies.number(Replies.list(rows.get(0)).get(3));
        return (int) Math.min(Integer.MAX_VALUE, deliveries);
    }
}
