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
 * Chooses the reasons of the dead letters that an operator makes: each job's last error, if that is known. A job that has timed out gets
 * none, as when the leader moves it, because a reason would be recorded as that attempt's error.
 */
final class DeadLetterReasons {
    private static final byte[] NO_KNOWN_ERROR = "An operator has moved it here.".getBytes(StandardCharsets.US_ASCII);

    /** Consecutive jobs with the same reason, which one command can move. */
    @SuppressWarnings("ArrayRecordComponent") // A reason need not be text, and records are never compared.
    record Batch(byte @Nullable [] reason, List<MessageId> ids) {}

    private final PendingPages pages;

    DeadLetterReasons(final QueueReader queue) {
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

    private static byte @Nullable [] reasonOf(final @Nullable Job job) {
        if (job != null && (job.hasTimedOut() || isOnlyClaimed(job))) {
            return null;
        }
        return job == null || job.error == null || job.error.length == 0 ? NO_KNOWN_ERROR : job.error;
    }

    /** A reason would be recorded as the error of an attempt that has never started. */
    private static boolean isOnlyClaimed(final Job job) {
        return job.state == JobState.RUNNING && job.attempts == 0;
    }
}
