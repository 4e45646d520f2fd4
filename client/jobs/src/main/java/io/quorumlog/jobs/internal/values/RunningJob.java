package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import java.util.Optional;

/** Tells a call from which job's handler it comes. */
public final class RunningJob {
    private static final ScopedValue<Job> JOB = ScopedValue.newInstance();

    private RunningJob() {}

    public static void callHandler(final JobHandler handler, final Job job) throws Exception {
        ScopedValue.where(JOB, job).call(() -> {
            handler.handle(job);
            return true;
        });
    }

    /** Returns the job whose handler runs in this thread, if it is from this queue. */
    public static Optional<Job> of(final String queue) {
        return JOB.isBound() && JOB.get().queue().equals(queue) ? Optional.of(JOB.get()) : Optional.empty();
    }

    /** Returns the serial of that job, if it is tracked under this key. */
    public static Optional<String> serial(final String queue, final String key) {
        return of(queue)
                .map(Job::id)
                .filter(id -> JobReference.isId(id)
                        && key.equals(JobReference.ofId(id).key()))
                .map(id -> id.substring(0, id.indexOf(':')));
    }
}
