package io.quorumlog.jobs.internal.producer;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.NewJob;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call that adds one job, through all its attempts. */
final class Send {
    /** A command that may have run. Only that very command may be repeated, and only while the stream remembers its ID. */
    private record Unanswered(List<Object> command, long sentNs, Duration remembered) {}

    final NewJob job;
    final long calledNs = System.nanoTime();

    private final @Nullable String deduplicationId;
    private volatile @Nullable Unanswered unanswered;
    private boolean isAbandoned;

    Send(final NewJob job, final @Nullable String deduplicationId) {
        this.job = job;
        this.deduplicationId = deduplicationId;
    }

    List<Object> command(final ProducerNames.Name name) {
        final Unanswered earlier = unanswered;
        if (earlier != null) {
            return earlier.command();
        }
        // As a producer of its own, a deduplication ID is not displaced by other jobs.
        return deduplicationId == null ? name.command(job) : job.command("IDMP", "once:" + deduplicationId, 1);
    }

    void onLostReply(final List<Object> command, final long sentNs, final Duration remembered) {
        if (unanswered == null) {
            unanswered = new Unanswered(command, sentNs, remembered);
        }
    }

    /** The caller no longer waits for the attempt in flight. */
    void abandon() {
        isAbandoned = true;
    }

    boolean isUncertain() {
        return isAbandoned || unanswered != null;
    }

    boolean isSafeToSend(final Link link) {
        final Unanswered earlier = unanswered;
        return earlier == null || link.isRepeatSafe(earlier.sentNs(), earlier.remembered());
    }
}
