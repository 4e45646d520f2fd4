package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.Result;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What XJOBCANCEL and XJOBRETRY share: they act on one job, if that is in one of the given states. */
abstract class JobActionCommand extends JobWriteCommand {
    static final int REFERENCE_AT = 2;

    @Nullable
    JobReference reference;

    Set<JobState> states = Set.of();

    JobActionCommand(final Call call) {
        super(call);
    }

    abstract Step planAction(Request request, Job job, JobQueue queue);

    @Override
    Step plan(final Request request, final JobQueue queue) {
        final Job job = findJob(queue);
        if (job.isRecurring()) {
            return planForRule(request, job, queue);
        }
        return states.contains(job.state()) ? planAction(request, job, queue) : decline(job.state().text);
    }

    Step planForRule(final Request request, final Job rule, final JobQueue queue) {
        return decline("recurring");
    }

    final Job findJob(final JobQueue queue) {
        return Objects.requireNonNull(reference).find(queue);
    }

    static Step decline(final String reason) {
        return result -> result.reply(new JobReply(0, reason));
    }

    static Result confirm(final Job job, final Result result) {
        return result.reply(new JobReply(1, job.state().text));
    }

    /** It logs the position instead of the key, which may be personal data. */
    void audit(final Request request, final Job job) {
        call.audit(request, 1, REFERENCE_AT, " " + job.position() + " " + job.state().text);
    }
}
