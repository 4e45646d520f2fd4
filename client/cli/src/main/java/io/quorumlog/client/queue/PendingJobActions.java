package io.quorumlog.client.queue;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.StreamException;
import java.util.List;

/** Changes one pending job in whatever state it is. Unlike a {@link JobSelection}, this never needs to pause the group. */
public final class PendingJobActions {
    private PendingJobActions() {}

    /** Makes the job due at once, with at least one attempt left. */
    public static void retry(final QueueReader queue, final MessageId id) {
        if (queue.policy.redeliverMs() == 0) {
            throw new StreamException("the group's policy has no REDELIVER, so nothing would deliver the job again");
        }
        final PendingJob job = queue.groups.pendingAfter(queue.group, id.previous(), 1).stream()
                .filter(next -> next.pending().id().equals(id))
                .findFirst()
                .orElseThrow(() -> new StreamException(id + " is no longer pending"));
        final long most = queue.policy.maxDeliveries() == 0 ? Integer.MAX_VALUE : queue.policy.maxDeliveries() - 1;
        final long deliveries = Math.min(job.pending().deliveries(), most);
        final JobChanges changes = new JobChanges(queue, JobAction.RETRY);
        // With IFSTATE, a job that may have crashed its worker stays isolated.
        final List<?> guard = job.isAbandoned() ? changes.guard(JobChanges.Condition.of(job)) : List.of();
        requireChange(id, changes.release("FAIL", List.of(id), List.of("RETRYCOUNT", deliveries), guard));
    }

    public static void deadLetter(final QueueReader queue, final MessageId id) {
        final JobChanges changes = new JobChanges(queue, JobAction.DEAD_LETTER);
        changes.deadLetter(List.of(id), List.of(), moved -> requireChange(id, moved));
    }

    private static void requireChange(final MessageId id, final long changed) {
        if (changed == 0) {
            throw new StreamException(id + " is no longer pending, or waits for an earlier job with its key");
        }
    }
}
