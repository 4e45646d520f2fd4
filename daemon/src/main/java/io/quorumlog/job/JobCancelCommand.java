package io.quorumlog.job;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.group.Policy;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** XJOBCANCEL. */
final class JobCancelCommand extends JobActionCommand {
    private static final Set<JobState> DEFAULT_STATES = Set.of(JobState.SCHEDULED, JobState.READY, JobState.RETRYING);

    private final JobRoom room;
    private boolean omitsFields;

    JobCancelCommand(final Call call, final JobRoom room) {
        super(call);
        this.room = room;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        reference = JobReference.parse(arguments.at(REFERENCE_AT));
        omitsFields = arguments.accept(Keyword.NOFIELDS);
        states = JobState.parseAll(arguments, DEFAULT_STATES);
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        access.require(isForProducers() ? StreamRight.ADD : StreamRight.MANAGE, request);
    }

    /** Whether it only takes back a waiting job whose key the client knows. */
    private boolean isForProducers() {
        return !(reference instanceof JobReference.Position) && DEFAULT_STATES.containsAll(states);
    }

    @Override
    Step planAction(final Request request, final Job job, final JobQueue queue) {
        if (job.state() == JobState.RUNNING && isOrdered(queue)) {
            return decline("ordered");
        }
        final Withdrawal withdrawal = new Withdrawal(job, queue);
        if (withdrawal.isBlockedByOtherGroups()) {
            return decline("shared");
        }
        final JobOutcome outcome = job.row() != null && job.state().isUnfinished() ? outcomeOf(job, queue) : null;
        return result -> cancel(request, withdrawal, outcome, result);
    }

    /** If so, a canceled job's successor could start while its handler still runs. */
    private boolean isOrdered(final JobQueue queue) {
        queue.select(JobStream.QUEUE);
        final Policy policy = streams.groups().row().policy();
        return policy.isOrdered() || policy.hasStrictOrder();
    }

    private JobOutcome outcomeOf(final Job job, final JobQueue queue) {
        final JobOutcome outcome = new JobOutcome(job, JobPlace.CANCELED, queue, room);
        if (omitsFields) {
            outcome.omitFields();
        } else {
            outcome.keepFields();
        }
        return outcome;
    }

    private Result cancel(
            final Request request,
            final Withdrawal withdrawal,
            final @Nullable JobOutcome outcome,
            final Result result) {
        final int bytes = withdrawal.bytes + JobRows.FORGET_BYTES;
        final boolean isAccepted = outcome == null ? streams.writer().reserve(bytes) : outcome.store(bytes);
        if (!isAccepted) {
            return result.changed(false);
        }
        withdrawal.apply();
        final JobRow row = withdrawal.job.row();
        if (outcome == null && row != null) {
            streams.jobs().forget(row);
        }
        if (isForProducers() && !omitsFields) {
            call.auditRemoval(1, streams.row().length() + 1, request, REFERENCE_AT);
        } else {
            audit(request, withdrawal.job);
        }
        return confirm(withdrawal.job, result).changed(true);
    }
}
