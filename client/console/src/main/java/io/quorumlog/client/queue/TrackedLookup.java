package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.TrackedJobs;
import io.quorumlog.codec.resp.Reply;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads tracked jobs by their reference, and lists their outcomes. */
final class TrackedLookup {
    private static final int PAGE = 50;
    private static final String START = "0";

    private final QueueReader queue;
    private final TrackedJobs tracked;
    private final Consumer<String> onGap;

    TrackedLookup(final QueueReader queue, final Consumer<String> onGap) {
        this.queue = queue;
        this.onGap = onGap;
        tracked = Objects.requireNonNull(queue.tracked);
    }

    Optional<Job> find(final Object reference) {
        final JobRecord record = tracked.getFull(reference);
        if (record.state().equals("untracked")) {
            onGap.accept("the plain scheduled job with this key, which queue scheduled shows");
        }
        return JobState.parse(record.state()).map(state -> job(state, record));
    }

    /** Newest first. Many pages may be empty, so it reports each one. */
    void list(final JobState state, final Runnable onPage, final Consumer<Job> visitor) {
        String cursor = START;
        do {
            onPage.run();
            final byte[][] request = words("XJOBLIST", queue.stream, cursor, PAGE, "REV", state.text());
            final List<Reply> page = array(queue.client.command(request), 2);
            array(page.get(1), 0).forEach(record -> visitor.accept(job(state, new JobRecord(record))));
            cursor = new String(StreamReplies.bytes(page.get(0)), UTF_8);
        } while (!cursor.equals(START));
    }

    private Job job(final JobState state, final JobRecord record) {
        final Message message = record.message();
        final Job job = switch (state) {
            case SCHEDULED -> new Job(state, tracked.settings.schedule(), message);
            case DEAD -> dead(message);
            case DONE, CANCELED -> Job.outcome(state, tracked.settings.outcomes(), message);
            case READY, RUNNING, RETRYING, ENDED -> inQueue(state, message);
        };
        job.name = JobName.of(message.fields());
        job.progress = record.progress();
        job.dueMs = Math.max(job.dueMs, record.nextRunMs());
        return job;
    }

    private Job dead(final Message message) {
        final byte[] stream = queue.policy.deadLetters();
        final DeadLetter letter = DeadLetter.of(message);
        if (stream == null || letter == null) {
            throw new StreamException("the job is dead, but its group's dead-letter stream has changed");
        }
        return Job.dead(stream, message, letter);
    }

    /** Only the pending list has the job's worker and running time. */
    private Job inQueue(final JobState state, final Message message) {
        final PendingPages pages = new PendingPages(queue, EnumSet.allOf(JobState.class), onGap);
        final Job job = pages.after(message.id().previous()).stream()
                .filter(pending -> pending.id.equals(message.id()))
                .findFirst()
                .orElseGet(() -> new Job(state, queue.stream, message.id()));
        job.fields = message.fields();
        return job;
    }
}
