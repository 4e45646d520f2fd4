package io.quorumlog.job;

import io.quorumlog.stream.Removal;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;

/** The plan to remove a job's message, because the job is canceled, replaced or requeued. Only making it may need the disk. */
final class Withdrawal {
    final Job job;
    final Removal removal;

    /** An upper bound on what {@link #apply} writes. */
    final int bytes;

    private final JobQueue queue;

    Withdrawal(final Job job, final JobQueue queue) {
        this.job = job;
        this.queue = queue;
        final Streams streams = queue.streams;
        queue.select(job.stream());
        queue.indexOf(job.message()); // Otherwise a dry run would take the message for absent.
        if (job.stream() == JobStream.QUEUE) {
            removal = new Removal(streams, Removal.Mode.ACKED);
            removal.withdraw(job.message(), queue.settings.group());
        } else {
            removal = new Removal(streams, Removal.Mode.KEEPREF);
            removal.delete(job.message(), null);
        }
        bytes = removal.bytes() + streams.writer().changeBytes() + ScheduleRows.CHANGE_BYTES;
    }

    /** Whether other groups keep the message where it still counts as the job. */
    boolean isBlockedByOtherGroups() {
        if (removal.messages() > 0) {
            return false;
        }
        queue.select(JobStream.QUEUE);
        final StreamId delivered = queue.streams.groups().row().lastId();
        return job.stream() != JobStream.QUEUE || job.message().compare(delivered) > 0;
    }

    /** The caller has reserved {@link #bytes}. */
    void apply() {
        queue.select(job.stream());
        removal.applyReserved();
        queue.streams.writer().store();
        // The scheduler drops the row of a message without a key.
        final ScheduleRows schedule = queue.streams.schedules();
        final ScheduleRows.Entry due = job.due();
        if (due != null && due.key() != null && schedule.load()) {
            schedule.remove(due);
            schedule.store();
        }
    }
}
