package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Threads;
import java.time.Duration;
import java.util.Optional;

/** The second worker, which reads the dead letters of a worker's queues, and calls onDead. No refusal ends it. Thread-safe. */
public final class DeadJobWorker {
    public final HandlerPool pool;

    private final Duration gracePeriod;
    private final Policies policies;

    /** The options and the group are those of the first worker. */
    public DeadJobWorker(
            final ClientParts client, final WorkerOptions jobOptions, final String jobGroup, final JobHandler onDead) {
        final WorkerOptions options = jobOptions.forDeadJobs();
        final DeadLetterGroups groups = new DeadLetterGroups(client.link(), jobGroup);
        final Dispatcher dispatcher = new Dispatcher(onDead, options.rules(), client.middleware());
        gracePeriod = options.gracePeriod();
        policies = new Policies(groups, options.queues(), all -> {
            all.forEach(dispatcher::checkAttempts);
            return all;
        });
        pool = new HandlerPool(
                client.link(),
                policies,
                options,
                dispatcher,
                (held, receiver) -> new DeadJobRun(held, receiver, client, DeadLetter.of(held.fields), groups),
                /* onFailure= */ _ -> {});
    }

    public void start() {
        try {
            policies.refresh();
        } catch (JobsException e) {
            // If the cluster is too full for a new group, only running jobs can empty it.
            if (e.kind() != JobsException.Kind.FULL) {
                throw e;
            }
        }
        pool.start();
    }

    public Optional<String> problem() {
        return pool.problem();
    }

    /** Begins to close it, and returns at once. */
    public void stop(final boolean precedesExit) {
        if (pool.stop()) {
            Threads.create("closer", /* isDaemon= */ false, () -> drain(precedesExit))
                    .start();
        }
    }

    private void drain(final boolean precedesExit) {
        try {
            pool.drain(new GracePeriod(gracePeriod), this::problem, precedesExit);
        } finally {
            pool.end();
        }
    }

    public boolean hasEnded() {
        return pool.hasEnded();
    }
}
