package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.Lookups;
import io.quorumlog.command.stream.Replacement;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.queue.DeadLetter;
import io.quorumlog.stream.queue.DeliveryGate;
import io.quorumlog.stream.queue.ExtraRun;
import io.quorumlog.stream.queue.MessageCopy;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.Objects;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** XJOBRETRY. */
final class JobRetryCommand extends JobActionCommand {
    private static final Set<JobState> DEFAULT_STATES = Set.of(JobState.SCHEDULED, JobState.RETRYING, JobState.DEAD);

    private boolean runsRule;

    JobRetryCommand(final Call call) {
        super(call);
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        reference = JobReference.parse(arguments.at(REFERENCE_AT));
        runsRule = arguments.accept(Keyword.NOW);
        states = JobState.parseAll(arguments, DEFAULT_STATES);
    }

    @Override
    Step planForRule(final Request request, final Job rule, final JobQueue queue) {
        if (!runsRule) {
            return super.planForRule(request, rule, queue);
        }
        if (!states.contains(rule.state())) {
            return decline(rule.state().text);
        }
        final ScheduledTime time = queue.timeOf(rule);
        if (!streams.schedules().hasReadAll()) {
            return refuse(Replacement.KEYS_UNKNOWN.text());
        }
        if (time.fault() != null) {
            return refuse("ERR this job can't run, because its time " + time.fault());
        }
        final ExtraRun run = new ExtraRun(streams, Objects.requireNonNull(rule.due()), time);
        final long index = loadMessage(rule, queue);
        if (run.isSkipped()) {
            return decline("overlap");
        }
        return result -> {
            final MessageCopy.Obstacle obstacle = run.add(index);
            return obstacle == null ? confirmChange(request, rule, result) : fail(obstacle, result);
        };
    }

    @Override
    Step planAction(final Request request, final Job job, final JobQueue queue) {
        return switch (job.state()) {
            case SCHEDULED -> planMove(request, job, queue);
            case RETRYING -> result -> makeDue(request, job, queue, result);
            case DEAD -> planRequeue(request, job, queue);
            default -> decline(job.state().text);
        };
    }

    private Step planRequeue(final Request request, final Job job, final JobQueue queue) {
        if (job.row() != null && queue.latest(job.id().key()).state().isUnfinished()) {
            return decline("taken");
        }
        return queue.isShared() ? decline("shared") : planMove(request, job, queue);
    }

    private Step planMove(final Request request, final Job job, final JobQueue queue) {
        final Withdrawal withdrawal = new Withdrawal(job, queue);
        if (withdrawal.isBlockedByOtherGroups()) {
            return decline("shared");
        }
        final DirectBuffer fields = queue.fields(job);
        final MessageCopy copy = new MessageCopy(streams, queue.settings.queue());
        if (job.state() == JobState.DEAD) {
            copy.withoutLast(DeadLetter.addedFields(fields));
        }
        final JobKey failed = new JobHistory(job, queue).key();
        queue.select(job.stream());
        final long index = loadMessage(job, queue);
        return result -> move(request, copy, index, withdrawal, failed, result);
    }

    /** Returns the log index of a job's message, whose stream is selected. A copy can then be made without the disk. */
    private long loadMessage(final Job job, final JobQueue queue) {
        final long index = queue.indexOf(job.message());
        if (index <= call.lastIndex() && !streams.reader().prefetchMessage(index)) {
            throw ReadPending.INSTANCE;
        }
        return index;
    }

    private static Result fail(final MessageCopy.Obstacle obstacle, final Result result) {
        return obstacle == MessageCopy.Obstacle.NOT_ACCEPTED
                ? result.changed(false)
                : result.error("ERR the job can't move to its queue, because " + obstacle.text);
    }

    private Result confirmChange(final Request request, final Job job, final Result result) {
        audit(request, job);
        return confirm(job, result).changed(true);
    }

    private Result move(
            final Request request,
            final MessageCopy copy,
            final long index,
            final Withdrawal withdrawal,
            final @Nullable JobKey failed,
            final Result result) {
        final Job job = withdrawal.job;
        final int recordBytes = failed == null ? 0 : streams.failures().moveBytes(failed);
        final MessageCopy.Obstacle obstacle =
                copy.add(job.message(), index, withdrawal.bytes + JobRows.PUT_LATEST_BYTES + recordBytes);
        if (obstacle != null) {
            return fail(obstacle, result);
        }
        final JobRow row = job.row();
        if (row != null && job.state() == JobState.DEAD) {
            streams.jobs().putLatest(row.movedWithProgressTo(copy.pointer(JobPlace.QUEUE)));
        } else if (row != null) {
            streams.jobs().put(row.movedTo(copy.pointer(JobPlace.QUEUE)));
        }
        if (failed != null) {
            streams.failures()
                    .move(failed, failed.withId(copy.pointer(JobPlace.QUEUE).message()));
        }
        withdrawal.apply();
        return confirmChange(request, job, result);
    }

    private Result makeDue(final Request request, final Job job, final JobQueue queue, final Result result) {
        queue.select(JobStream.QUEUE);
        final GroupWriter writer = streams.groups().writer();
        // A job that has timed out is due already, and a release would end its isolation.
        if (!writer.isPendingFor(PendingCursor.RELEASED, job.message())) {
            return confirm(job, result);
        }
        if (!new DeliveryGate(streams).mayRelease(job.message())) {
            return result.error(Lookups.tableIsFull(streams));
        }
        if (!writer.reserve(writer.changeBytes(1))) {
            return result.changed(false);
        }
        writer.release(job.message(), streams.groups().nowMs(), job.attempts());
        writer.store();
        call.wakeReaders(request.argumentBytes(1));
        return confirmChange(request, job, result);
    }
}
