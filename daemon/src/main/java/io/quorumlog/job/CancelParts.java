package io.quorumlog.job;

import io.quorumlog.job.JobWriteCommand.Step;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import java.util.List;

/**
 * The progress of an XJOBCANCEL with EARLIER. The total of its {@link Parts} is 0, or else names the state of the first canceled job,
 * so a new leader gives the same reply. That leader starts the search again, and finds only the jobs that are left.
 */
record CancelParts(Parts parts) {
    /** A total is a position in this list. The log can hold one, so the order must not change. */
    private static final List<JobState> STATES = List.of(
            JobState.UNKNOWN,
            JobState.SCHEDULED,
            JobState.READY,
            JobState.RUNNING,
            JobState.RETRYING,
            JobState.DEAD,
            JobState.DONE,
            JobState.CANCELED);

    boolean hasCanceled() {
        return parts.total() > 0;
    }

    /** Of the search for predecessors. */
    long position() {
        return parts.lastId().sequence();
    }

    /** A part that runs a job's cancellation, after which the search continues at a position. */
    Step cancel(final Step cancellation, final Job job, final long position) {
        final long count = hasCanceled() ? 0 : STATES.indexOf(job.state());
        return result -> {
            if (cancellation.run(result).outcome() != Outcome.TAKEN) {
                return result;
            }
            parts.lastId().set(0, position);
            return parts.end(count, false, result);
        };
    }

    /** A part that has only searched. */
    Step continueAt(final long position) {
        return result -> {
            parts.lastId().set(0, position);
            return parts.end(0, false, result);
        };
    }

    /** The last part, if {@link #hasCanceled}. */
    Step confirm() {
        final JobState first = STATES.get((int) parts.total());
        return result -> result.reply(new JobReply(1, first.text));
    }
}
