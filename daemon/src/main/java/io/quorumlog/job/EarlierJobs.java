package io.quorumlog.job;

import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.ScheduleKey;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One slice of the search for a job's unfinished predecessors. A key that is used often has a row for each of its outcomes. */
final class EarlierJobs {
    private static final int STEPS_PER_SLICE = 16;
    private static final int ROWS_PER_STEP = 1024;

    private final JobQueue queue;
    private final ScheduleKey key;
    private final long serialLimit;
    private long position;
    private boolean isAtEnd;

    /**
     * @param successor only jobs with its key count, and unless it is the latest, only those with lower serials
     * @param position that of the previous slice, or 0
     */
    EarlierJobs(final JobQueue queue, final JobId successor, final long position) {
        this.queue = queue;
        this.position = position;
        key = successor.key();
        // The latest job follows all others, even if it was requeued and so has a lower serial.
        final JobRow latest = queue.streams.jobs().latest(queue.settings.number(), key);
        serialLimit = latest != null && latest.id().equals(successor) ? Long.MAX_VALUE : successor.serial();
    }

    /** Returns the next wanted one. Null means that there is none if {@link #isAtEnd}, and otherwise that the slice has ended. */
    @Nullable
    Job find(final Predicate<Job> isWanted) {
        for (int step = 0; step < STEPS_PER_SLICE; step++) {
            final JobRow row =
                    queue.streams.jobs().nextEarlier(queue.settings.number(), new JobId(key, position), ROWS_PER_STEP);
            if (row == null) {
                isAtEnd = true;
                return null;
            }
            position = row.id().serial();
            final boolean mayBeWanted =
                    position < serialLimit && !row.pointer().place().hasEnded();
            final Job job = mayBeWanted ? queue.of(row) : Job.UNKNOWN;
            if (job.state().isUnfinished() && isWanted.test(job)) {
                return job;
            }
        }
        return null;
    }

    boolean isAtEnd() {
        return isAtEnd;
    }

    /** Where the next slice continues. */
    long position() {
        return position;
    }
}
