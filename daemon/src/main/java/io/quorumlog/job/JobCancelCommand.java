package io.quorumlog.job;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.JobId;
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

    /** With EARLIER, the job whose predecessors are canceled too; otherwise null. */
    private @Nullable JobId successor;

    JobCancelCommand(final Call call, final JobRoom room) {
        super(call);
        this.room = room;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        reference = JobReference.parse(arguments.at(REFERENCE_AT));
        omitsFields = arguments.accept(Keyword.NOFIELDS);
        if (arguments.accept(Keyword.EARLIER)) {
            successor = asSuccessor(reference);
            arguments.require(
                    successor != null, "ERR EARLIER needs the reference key:KEY or SERIAL:KEY, not a position");
            omitsFields = omitsFields || arguments.accept(Keyword.NOFIELDS);
        }
        states = JobState.parseAll(arguments, DEFAULT_STATES);
    }

    private static @Nullable JobId asSuccessor(final @Nullable JobReference job) {
        if (job instanceof JobReference.Key named) {
            return new JobId(named.key(), Long.MAX_VALUE);
        }
        return job instanceof JobReference.Id named ? named.id() : null;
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
    Step plan(final Request request, final JobQueue queue) {
        return successor == null ? super.plan(request, queue) : planPart(request, successor, queue);
    }

    /**
     * Each part cancels at most one job, because that invalidates the plans for others. The named job comes first. Otherwise a
     * submission between two parts could make it a predecessor that the search has passed.
     */
    private Step planPart(final Request request, final JobId last, final JobQueue queue) {
        final CancelParts parts = new CancelParts(call.parts());
        final Job named = findJob(queue);
        final EarlierJobs earlier = new EarlierJobs(queue, last, parts.position());
        final Job predecessor = earlier.find(job -> states.contains(job.state()) && obstacle(job, queue) == null);
        if (!parts.hasCanceled() && states.contains(named.state())) {
            final boolean isOnlyPart = earlier.isAtEnd() || obstacle(named, queue) != null;
            final Step step = planAction(request, named, queue);
            return isOnlyPart ? step : parts.cancel(step, named, 0);
        }
        if (predecessor != null) {
            return parts.cancel(planAction(request, predecessor, queue), predecessor, earlier.position());
        }
        if (!earlier.isAtEnd()) {
            return parts.continueAt(earlier.position());
        }
        return parts.hasCanceled() ? parts.confirm() : decline(named.state().text);
    }

    @Override
    Step planAction(final Request request, final Job job, final JobQueue queue) {
        final String obstacle = obstacle(job, queue);
        if (obstacle != null) {
            return decline(obstacle);
        }
        final Withdrawal withdrawal = new Withdrawal(job, queue);
        final JobOutcome outcome = job.row() != null && job.state().isUnfinished() ? outcomeOf(job, queue) : null;
        return result -> cancel(request, withdrawal, outcome, result);
    }

    /** The reason why a job can't be canceled; null if it can. */
    private @Nullable String obstacle(final Job job, final JobQueue queue) {
        if (job.state() == JobState.RUNNING && isOrdered(queue)) {
            return "ordered";
        }
        return new Withdrawal(job, queue).isBlockedByOtherGroups() ? "shared" : null;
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
