package io.quorumlog.job;

import io.quorumlog.request.Call;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;

/** The map that describes a job in a reply. Only the full record of a dead or done job may need the disk. */
final class JobRecord {
    private final Job job;
    private final JobQueue queue;
    private final ReplyPlan pairs;
    private final JobHistory history;
    private int count;

    private JobRecord(final Job job, final JobQueue queue, final ReplyPlan pairs) {
        this.job = job;
        this.queue = queue;
        this.pairs = pairs;
        history = new JobHistory(job, queue);
    }

    static ReplyPlan of(final Job job, final boolean isFull, final JobQueue queue, final Call call) {
        final JobRecord description = new JobRecord(job, queue, call.newPlan());
        description.add("state").bulk(job.state().text);
        if (job.state().hasMessage()) {
            description.addDetails(isFull);
        }
        final ReplyPlan plan = call.newPlan();
        plan.replies.mapHeader(description.count);
        return plan.addAll(description.pairs);
    }

    /** The caller writes the value. */
    private Replies add(final String name) {
        count++;
        pairs.replies.bulk(name);
        return pairs.replies;
    }

    private void addDetails(final boolean isFull) {
        add("position").bulk(job.position());
        if (job.state().isUnfinished()) {
            add("attempts").integer(job.attempts());
        } else {
            add("ended").integer(job.message().ms());
        }
        final JobRow row = job.row();
        if (row != null) {
            addTracked(row, isFull);
        }
        final ScheduleRows.Entry due = job.due();
        if (due != null && !due.isHeld()) {
            add("next-run").integer(due.timeMs() == 0 ? job.message().ms() : due.timeMs());
        }
        if (job.state() == JobState.RETRYING) {
            addRetry(isFull);
        }
        if (isFull) {
            addAttempts();
            addMessage();
        }
    }

    private void addTracked(final JobRow row, final boolean isFull) {
        add("serial").bulk(Long.toString(row.id().serial()));
        add("submitted").integer(row.id().serial() / Job.SERIALS_PER_MS);
        final JobRow.Progress progress = row.progress();
        if (progress != null && job.state() == JobState.RUNNING && progress.attempt() == job.attempts()) {
            add("progress").bulk(progress.text().byteArray());
        }
        if (progress != null && isFull) {
            add("last-progress").bulk(progress.text().byteArray());
        }
    }

    private void addRetry(final boolean withError) {
        queue.select(JobStream.QUEUE);
        final Groups groups = queue.streams.groups();
        groups.stateOf(job.message()); // The writer then describes the message.
        final long nextMs = DueOrder.REDELIVERY.timeMs(groups, groups.writer().deliveredMs(), job.attempts());
        if (nextMs != Policy.NEVER) {
            add("next-run").integer(Math.max(nextMs, groups.nowMs()));
        }
        final Failure failure = withError ? history.latestFailure() : null;
        if (failure != null && !failure.isTimeout()) {
            add("error").bulk(queue.streams.failures().text(failure, failure.reason()));
        }
    }

    private void addAttempts() {
        final JobHistory.Attempt latest = history.latestAttempt();
        if (latest != null && latest.startedMs() != 0) {
            add("started").integer(latest.startedMs());
        }
        if (latest != null) {
            add("worker").bulk(latest.worker());
        }
        final long limit = job.state().isUnfinished() ? history.maxAttempts() : 0;
        if (limit > 0) {
            add("max-attempts").integer(limit);
        }
    }

    private void addMessage() {
        add("message");
        final IdList ids = new IdList();
        ids.add(job.message());
        queue.select(job.stream());
        MessageList.addTo(pairs, queue.streams.snapshot(), ids);
    }
}
