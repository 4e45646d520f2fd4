package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Log;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Repeats the transactions of finished jobs whose follow-ups must wait. */
final class DeferredRuns {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Ledger ledger;

    /** The run that was refused last is at the end. */
    private final Set<JobRun> runs = new LinkedHashSet<>();

    /** A run that ends with a report waits for the answer here, so that it does not hold up the others' transactions. */
    private final Executor announcer =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), HandlerThreads::create);

    private String problem = "";

    DeferredRuns(final Ledger ledger) {
        this.ledger = ledger;
    }

    synchronized void onRefused(final JobRun run, final JobsException refusal) {
        problem = "the follow-ups of " + run.job + " must wait: " + refusal.getMessage();
        if (runs.isEmpty()) {
            Log.warn(problem);
        }
        runs.remove(run);
        runs.add(run);
    }

    synchronized Optional<String> problem() {
        return runs.isEmpty() ? Optional.empty() : Optional.of(problem);
    }

    /** After a refusal, the runs with the same target streams wait for the next round, so that a full cluster gets few requests. */
    void step() {
        LockSupport.parkNanos(PAUSE_NS);
        final Set<Set<String>> refusedTargets = new HashSet<>();
        for (final JobRun run : snapshot()) {
            if (ledger.isClosing()) {
                run.release();
                end(run);
            } else if (!refusedTargets.contains(run.targets())) {
                try {
                    run.storeFollowUps();
                    end(run);
                } catch (JobsException e) {
                    refusedTargets.add(run.targets());
                    onRefused(run, e);
                }
            }
        }
    }

    private synchronized List<JobRun> snapshot() {
        return List.copyOf(runs);
    }

    private void end(final JobRun run) {
        synchronized (this) {
            runs.remove(run);
            if (runs.isEmpty()) {
                Log.info("no follow-ups are waiting any longer");
            }
        }
        run.end(announcer);
        // If the listener has interrupted this thread, the next job must not fail for that.
        Thread.interrupted();
    }
}
