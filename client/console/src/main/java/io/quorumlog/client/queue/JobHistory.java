package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the failed attempts of a queue's jobs, oldest first. They belong to the message that a job has had in the queue's own stream. */
public final class JobHistory {
    private final QueueReader queue;

    public JobHistory(final QueueReader queue) {
        this.queue = queue;
    }

    /** Takes the ID of a message in the queue's own stream, or the reference to a tracked job. */
    public List<FailureRecord> of(final Object job) {
        final Reply reply = queue.client.command(words("XINFO", "FAILURES", queue.stream, queue.group, job));
        return array(reply, 0).stream().map(FailureRecord::of).toList();
    }

    /** Of the job that has this ID in the queue, its dead letters or its outcomes. A scheduled job has none. */
    public List<FailureRecord> at(final byte[] holder, final MessageId id) {
        final Optional<MessageId> message;
        if (Arrays.equals(holder, queue.stream)) {
            message = Optional.of(id);
        } else if (Arrays.equals(holder, queue.policy.deadLetters())) {
            message = ofLetter(id);
        } else {
            message = queue.placeOf(holder) == JobPlace.OUTCOME ? ofOutcome(id) : Optional.empty();
        }
        return message.map(this::of).orElse(List.of());
    }

    /** Once no worker has a job, only its history tells that its last attempt has no error because it timed out. */
    public void addTimeout(final Job job) {
        if (job.state == JobState.RUNNING || job.hasTimedOut() || !job.hasUnknownError()) {
            return;
        }
        final List<FailureRecord> attempts = at(job.stream, job.id);
        if (!attempts.isEmpty()
                && attempts.getLast().hasTimedOut()
                && attempts.getLast().attempt() == job.attempts) {
            job.hasRecordedTimeout = true;
            job.worker = attempts.getLast().worker();
        }
    }

    /** Returns the job of a message that has left the queue, if its failed attempts are still known. It has no fields. */
    public Optional<Job> endedJob(final MessageId id) {
        return of(id).isEmpty() ? Optional.empty() : Optional.of(new Job(JobState.ENDED, queue.stream, id));
    }

    /**
     * Returns the history of each job that has this ID and has failed. Each stream has its own IDs, so there can be several.
     *
     * @param state null if the job may have any
     */
    public List<List<FailureRecord>> allWith(final MessageId id, final @Nullable JobState state) {
        return messagesWith(id, state)
                .flatMap(Optional::stream)
                .distinct()
                .map(this::of)
                .filter(history -> !history.isEmpty())
                .toList();
    }

    private Stream<Optional<MessageId>> messagesWith(final MessageId id, final @Nullable JobState state) {
        if (state == null) {
            return Stream.of(Optional.of(id), mayReadLetters() ? ofLetter(id) : Optional.empty(), ofOutcome(id));
        }
        return switch (state) {
            case SCHEDULED -> Stream.empty();
            // A dead job stays in the queue until its letter can be added.
            case DEAD -> Stream.of(ofLetter(id).or(() -> Optional.of(id)));
            case DONE, CANCELED -> Stream.of(ofOutcome(id));
            case READY, RUNNING, RETRYING, ENDED -> Stream.of(Optional.of(id));
        };
    }

    private boolean mayReadLetters() {
        final byte[] letters = queue.policy.deadLetters();
        return letters != null && !(queue.client.command(words("XLEN", letters)) instanceof Reply.Failure);
    }

    private Optional<MessageId> ofLetter(final MessageId id) {
        final byte[] letters = queue.policy.deadLetters();
        if (letters == null) {
            return Optional.empty();
        }
        final Message letter = new StreamReader(queue.client, letters).message(id);
        return Optional.ofNullable(letter == null ? null : queue.deadJob(letters, letter))
                .map(job -> job.originalId);
    }

    private Optional<MessageId> ofOutcome(final MessageId id) {
        final JobRecord record = queue.tracked == null ? null : queue.tracked.getFull(JobPlace.OUTCOME.at(id));
        return record == null || !record.isTracked()
                ? Optional.empty()
                : Optional.ofNullable(Job.failedMessageOf(record.message()));
    }
}
