package io.quorumlog.client.queue;

import io.quorumlog.client.streams.MessageId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the reasons of the dead letters that an operator makes: the error of each job's last attempt, if that is known. The cluster
 * records the reason as the error of an attempt that a worker still has. A job that has timed out, or whose worker is dead, therefore gets
 * none, and its attempt is recorded as a timeout.
 */
final class DeadLetterReasons {
    private static final byte[] NO_KNOWN_ERROR = "An operator has moved it here.".getBytes(StandardCharsets.US_ASCII);

    /** Consecutive jobs with the same reason, which one command can move. */
    @SuppressWarnings("ArrayRecordComponent") // A reason need not be text, and records are never compared.
    record Batch(byte @Nullable [] reason, List<MessageId> ids) {}

    private final QueueReader queue;
    private final PendingPages pages;

    DeadLetterReasons(final QueueReader queue) {
        this.queue = queue;
        pages = new PendingPages(queue, EnumSet.allOf(JobState.class), _ -> {});
    }

    /** The IDs must be ascending, and keep their order. */
    List<Batch> of(final List<MessageId> ids) {
        final NavigableMap<MessageId, Job> page = new TreeMap<>();
        final List<Batch> batches = new ArrayList<>();
        Batch last = null;
        for (final MessageId id : ids) {
            if (page.ceilingKey(id) == null) {
                page.clear();
                pages.after(id.previous()).forEach(job -> page.put(job.id, job));
            }
            final byte[] reason = reasonOf(page.get(id));
            if (last == null || !Arrays.equals(last.reason(), reason)) {
                last = new Batch(reason, new ArrayList<>());
                batches.add(last);
            }
            last.ids().add(id);
        }
        return batches;
    }

    private byte @Nullable [] reasonOf(final @Nullable Job job) {
        if (job == null) {
            return NO_KNOWN_ERROR;
        }
        if (job.hasTimedOut() || isOnlyClaimed(job) || queue.hasDeadWorker(job)) {
            return null;
        }
        // The error of a running job belongs to an earlier attempt.
        return job.state == JobState.RUNNING || job.error == null || job.error.length == 0 ? NO_KNOWN_ERROR : job.error;
    }

    /** A reason would be recorded as the error of an attempt that has never started. */
    private static boolean isOnlyClaimed(final Job job) {
        return job.state == JobState.RUNNING && job.attempts == 0;
    }
}
