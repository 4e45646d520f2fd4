package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.Lookups;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.queue.DeadLetter;
import io.quorumlog.stream.queue.DeliveryGate;
import io.quorumlog.stream.queue.MessageCopy;
import java.util.Set;
import org.agrona.DirectBuffer;

/** XJOBRETRY. */
final class JobRetryCommand extends JobActionCommand {
    private static final Set<JobState> DEFAULT_STATES = Set.of(JobState.SCHEDULED, JobState.RETRYING, JobState.DEAD);

    JobRetryCommand(final Call call) {
        super(call);
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        reference = JobReference.parse(arguments.at(REFERENCE_AT));
        states = JobState.parseAll(arguments, DEFAULT_STATES);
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
        final long index = queue.indexOf(job.message());
        if (index <= call.lastIndex() && !streams.reader().prefetchMessage(index)) {
            throw ReadPending.INSTANCE;
        }
        return result -> move(request, copy, index, withdrawal, result);
    }

    private Result move(
            final Request request,
            final MessageCopy copy,
            final long index,
            final Withdrawal withdrawal,
            final Result result) {
        final Job job = withdrawal.job;
        final MessageCopy.Obstacle obstacle =
                copy.add(job.message(), index, withdrawal.bytes + JobRows.PUT_LATEST_BYTES);
        if (obstacle == MessageCopy.Obstacle.NOT_ACCEPTED) {
            return result.changed(false);
        }
        if (obstacle != null) {
            return result.error("ERR the job can't move to its queue, because " + obstacle.text);
        }
        final JobRow row = job.row();
        if (row != null && job.state() == JobState.DEAD) {
            streams.jobs().putLatest(row.queue(), row.id(), copy.pointer(JobPlace.QUEUE));
        } else if (row != null) {
            streams.jobs().put(row.movedTo(copy.pointer(JobPlace.QUEUE)));
        }
        withdrawal.apply();
        audit(request, job);
        return confirm(job, result).changed(true);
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
        audit(request, job);
        return confirm(job, result).changed(true);
    }
}
