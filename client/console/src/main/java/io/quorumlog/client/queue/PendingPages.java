package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists a group's pending jobs, with their runs and errors if the leader responds. */
final class PendingPages {
    static final int LENGTH = 100;

    private final QueueReader queue;
    private final List<String> states;
    private final Consumer<String> onGap;
    private boolean hasDetails = true;

    PendingPages(final QueueReader queue, final Set<JobState> wanted, final Consumer<String> onGap) {
        this.queue = queue;
        this.onGap = wanted.contains(JobState.RETRYING) ? onGap : _ -> {};
        states =
                wanted.stream().flatMap(state -> state.pendingStates().stream()).toList();
    }

    /** The jobs lack their fields. */
    List<Job> after(final MessageId id) {
        if (states.isEmpty()) {
            return List.of();
        }
        final Reply details = hasDetails ? askLeader(id) : null;
        hasDetails = details != null;
        if (details != null) {
            return array(details, 0).stream().map(this::withDetails).toList();
        }
        return PendingJob.listOf(ask("PENDING", id)).stream().map(this::job).toList();
    }

    private @Nullable Reply askLeader(final MessageId id) {
        try {
            return ask("JOBS", id, "FULL");
        } catch (UnavailableException e) {
            onGap.accept("the errors of retrying jobs, because the leader's own address does not respond");
            return null;
        }
    }

    private Reply ask(final String subcommand, final MessageId after, final String... options) {
        final List<Object> request =
                new ArrayList<>(List.of("XINFO", subcommand, queue.stream, queue.group, "(" + after, LENGTH));
        request.addAll(states);
        request.addAll(List.of(options));
        return queue.client.command(words(request.toArray()));
    }

    private Job job(final PendingJob pending) {
        final GroupReader.Pending delivery = pending.pending();
        final Job job = new Job(JobState.of(pending), queue.stream, delivery.id());
        job.pending = pending;
        job.worker = delivery.idleMs() < 0 ? null : delivery.consumer();
        // XNACK FATAL replaces the count.
        job.attempts = delivery.deliveries() == Long.MAX_VALUE ? 0 : delivery.deliveries();
        job.dueMs = job.state == JobState.RETRYING ? pending.nextAttemptMs() : 0;
        job.runningMs = pending.isInFlight() ? delivery.idleMs() : 0;
        return job;
    }

    private Job withDetails(final Reply element) {
        final Job job = job(PendingJob.of(element));
        final List<Reply> parts = array(element, 8);
        if (parts.get(6) instanceof Reply.Array) {
            final List<Reply> run = array(parts.get(6), 2);
            job.runningMs = number(run.get(0));
            job.isRunningTimeExact = number(run.get(1)) == 1;
        }
        if (parts.get(7) instanceof Reply.Array) {
            final List<Reply> failure = array(parts.get(7), 5);
            job.failedMs = number(failure.get(0));
            job.error = StreamReplies.bytes(failure.get(2));
            job.maxAttempts = number(failure.get(4));
            final byte[] reporter = StreamReplies.bytes(failure.get(3));
            if (job.worker == null && reporter.length > 0) {
                job.worker = reporter;
            }
        }
        return job;
    }
}
