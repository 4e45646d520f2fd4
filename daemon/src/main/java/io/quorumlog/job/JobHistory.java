package io.quorumlog.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.group.RunStarts;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.DeadLetter;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** What is known of a job's attempts. Its methods change the selected stream, and may need the disk for a job that has ended. */
final class JobHistory {
    static final UnsafeBuffer STARTED_FIELD = MessageFields.word("job-started");
    static final UnsafeBuffer WORKER_FIELD = MessageFields.word("job-worker");
    static final UnsafeBuffer MESSAGE_FIELD = MessageFields.word("job-message");

    /** @param startedMs 0 if it is unknown */
    @SuppressWarnings("ArrayRecordComponent") // A name need not be text, and attempts are never compared.
    record Attempt(long startedMs, byte[] worker) {}

    private final Job job;
    private final JobQueue queue;
    private final Streams streams;
    private final Groups groups;

    JobHistory(final Job job, final JobQueue queue) {
        this.job = job;
        this.queue = queue;
        streams = queue.streams;
        groups = streams.groups();
    }

    /** The message of the queue's own stream to which the job's failure records belong; null if it has none. */
    @Nullable
    StreamId message() {
        if (!job.state().hasMessage() || streams.failures().isEmpty()) {
            return null;
        }
        return switch (job.stream()) {
            case SCHEDULED -> null;
            case QUEUE -> job.message();
            case DEAD -> parseId(DeadLetter.originalId(queue.fields(job)));
            case OUTCOME -> parseId(MessageFields.value(queue.fields(job), MESSAGE_FIELD));
        };
    }

    /** The same as a key. It selects the queue. */
    @Nullable
    JobKey key() {
        final StreamId message = message();
        queue.select(JobStream.QUEUE);
        return message == null ? null : JobKey.of(groups.row(), message);
    }

    boolean hasFailures() {
        final JobKey key = key();
        return key != null && streams.failures().hasAny(key);
    }

    /** The record of an unfinished job's latest attempt; null if that attempt has left none. */
    @Nullable
    Failure latestFailure() {
        // Until a consumer has lost the message, a record with this attempt's number is from before the job was
        // requeued.
        return heldAttempt() == null ? failureOf(job.attempts()) : null;
    }

    private @Nullable Failure failureOf(final long attempt) {
        final JobKey key = key();
        final List<Failure> failures =
                key == null ? List.of() : streams.failures().of(key);
        final Failure last = failures.isEmpty() ? null : failures.get(failures.size() - 1);
        return last != null && (last.attempt() == attempt || attempt == Policy.FATAL) ? last : null;
    }

    /** The queue's limit, or a lower one that the job's last failure has reported; 0 if there is none. */
    long maxAttempts() {
        final JobKey key = key();
        final Failure last = key == null ? null : streams.failures().lastReported(key);
        final long reported = last == null ? 0 : last.limit();
        final long ofQueue = groups.row().policy().maxDeliveries();
        return reported > 0 && (ofQueue == 0 || reported < ofQueue) ? reported : ofQueue;
    }

    /** Of a running, retrying, dead or done job; null if it is unknown. */
    @Nullable
    Attempt latestAttempt() {
        return switch (job.state()) {
            case RUNNING, RETRYING -> {
                final Attempt held = heldAttempt();
                yield held != null ? held : attemptOf(latestFailure());
            }
            case DEAD -> streams.failures().isEmpty() ? null : attemptOfLetter();
            case DONE -> attemptOfOutcome();
            default -> null;
        };
    }

    /** The attempt of the consumer that has the job's message; null if none has it. */
    @Nullable
    Attempt heldAttempt() {
        queue.select(JobStream.QUEUE);
        final GroupWriter writer = groups.writer();
        if (!writer.isPending(job.message()) || writer.consumerOfPending() == PendingCursor.RELEASED) {
            return null;
        }
        final RunStarts.Run run = new RunStarts.Run(
                JobKey.of(groups.row(), job.message()),
                writer.consumerOfPending(),
                writer.deliveries(),
                writer.deliveredMs());
        final RunStarts.Start start = streams.runStarts().startOf(run);
        return new Attempt(
                start.isExact() ? start.timeMs() : 0,
                groups.consumer().select(run.consumer()).name());
    }

    private static @Nullable Attempt attemptOf(final @Nullable Failure failure) {
        return failure == null ? null : new Attempt(failure.startedMs(), failure.worker());
    }

    private @Nullable Attempt attemptOfLetter() {
        return attemptOf(failureOf(parseNumber(DeadLetter.deliveries(queue.fields(job)))));
    }

    private @Nullable Attempt attemptOfOutcome() {
        final DirectBuffer fields = queue.fields(job);
        final DirectBuffer worker = MessageFields.value(fields, WORKER_FIELD);
        if (worker == null) {
            return null;
        }
        final byte[] name = MessageFields.bytes(worker);
        return new Attempt(parseNumber(MessageFields.value(fields, STARTED_FIELD)), name);
    }

    // An imported letter or outcome may have any text in these fields.

    private static @Nullable StreamId parseId(final @Nullable DirectBuffer value) {
        return value == null ? null : StreamId.parse(new String(MessageFields.bytes(value), ISO_8859_1));
    }

    private static long parseNumber(final @Nullable DirectBuffer value) {
        try {
            return value == null ? 0 : Long.parseLong(new String(MessageFields.bytes(value), ISO_8859_1));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
