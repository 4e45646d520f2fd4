package io.quorumlog.job;

import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.group.SupersededJobs;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.List;

/** The started jobs of a key that a submission with REPLACE passes over, and that become {@link SupersededJobs} in its batch. */
final class Predecessors {
    // An earlier job lacks its mark only after another mode, an import or a lower feature level. The search for those
    // is short,
    // because a busy key has a row for each of its outcomes.
    private static final int STEPS = 16;
    private static final int ROWS_PER_STEP = 16;

    private final JobQueue queue;
    private final SupersededJobs marks;
    private final List<StreamId> messages = new ArrayList<>();

    /** Has no job until {@link #find} is called. */
    Predecessors(final JobQueue queue) {
        this.queue = queue;
        marks = queue.streams.groups().superseded();
    }

    /** Plans the marks, which may need the disk. The latest job is {@link Job#UNKNOWN} if the submission takes its place. */
    void find(final ScheduleKey key, final Job latest) {
        add(latest);
        JobId position = new JobId(key, 0);
        for (int step = 0; step < STEPS; step++) {
            final JobRow row = queue.streams.jobs().nextEarlier(queue.settings.number(), position, ROWS_PER_STEP);
            if (row == null) {
                return;
            }
            position = row.id();
            if (row.pointer().place() == JobPlace.QUEUE) {
                add(queue.of(row));
            }
        }
    }

    private void add(final Job job) {
        if (job.state().isUnfinished()
                && job.stream() == JobStream.QUEUE
                && queue.select(JobStream.QUEUE)
                && !marks.contains(job.message())) {
            messages.add(job.message());
        }
    }

    /** An upper bound on what {@link #mark} writes. */
    int bytes() {
        return messages.size() * SupersededJobs.EFFECT_BYTES;
    }

    /** The caller has reserved {@link #bytes}. */
    void mark() {
        for (final StreamId message : messages) {
            queue.select(JobStream.QUEUE);
            marks.put(message);
        }
    }
}
