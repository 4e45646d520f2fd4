package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.values.Stacks;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads what earlier attempts of a queue's jobs have left: failure records and progress. Thread-safe. */
public final class History {
    private final Link link;
    private final QueueSetup setup;
    private final String queue;

    public History(final Link link, final QueueSetup setup, final String queue) {
        this.link = link;
        this.setup = setup;
        this.queue = queue;
    }

    public List<FailedAttempt> ofMessage(final String id, final @Nullable String group) {
        return read(
                id, () -> group != null ? group : setup.trackedGroup(queue).orElseGet(() -> setup.group(queue, null)));
    }

    List<FailedAttempt> of(final JobReference job) {
        return read(job.text(), () -> setup.trackedGroup(queue).orElseThrow(() -> Remedies.notTracked(queue)));
    }

    /** It makes only one attempt. A queue that no longer tracks jobs has no progress. */
    public Optional<String> lastProgress(final String id) {
        return QueueSetup.unless(JobsException.Kind.MISSING, () -> link.call("XJOBGET", queue, "FULL", id))
                .map(records -> JobRecords.decode(Replies.list(records).get(0), JobReference.ofId(id)).lastProgress);
    }

    private List<FailedAttempt> read(final String job, final Supplier<String> group) {
        final Reply records = link.retry(() -> {
            setup.declareIfLazy(queue);
            return link.call("XINFO", "FAILURES", queue, group.get(), job);
        });
        return Replies.list(records).stream().map(History::decode).toList();
    }

    private static FailedAttempt decode(final Reply reply) {
        final Map<String, Reply> values = Replies.map(reply);
        final Optional<String> stack = Optional.ofNullable(values.get("stack")).map(Replies::text);
        return new FailedAttempt(
                (int) Math.min(Integer.MAX_VALUE, Replies.number(values.get("attempt"))),
                Replies.text(values.get("worker")),
                Optional.ofNullable(values.get("started")).map(History::time),
                time(values.get("ended")),
                Replies.number(values.get("timed-out")) != 0,
                Optional.ofNullable(values.get("error")).map(Replies::text),
                stack.map(Stacks::errorClass),
                stack);
    }

    private static Instant time(final @Nullable Reply millis) {
        return Instant.ofEpochMilli(Replies.number(millis));
    }
}
