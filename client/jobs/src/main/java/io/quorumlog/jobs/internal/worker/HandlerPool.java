package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the jobs of one {@link Receiver} in threads. Its owner closes it with {@link #stop}, {@link #drain} and {@link #end}, in this
 * order. Thread-safe.
 */
public final class HandlerPool {
    /** A process runs one isolated job at a time, so that a job that crashes it takes no other isolated job along. */
    private static final Semaphore ISOLATION_PERMIT = new Semaphore(1);

    public final Ledger ledger;

    private final Receiver receiver;
    private final Dispatcher dispatcher;
    private final DeferredRuns deferredRuns;
    private final ProgressReporter progress;
    private final BiFunction<HeldJob, Receiver, JobRun> newRun;
    private final ExecutorService threads = Executors.newCachedThreadPool(HandlerThreads::create);
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isDrained;

    /** {@code newRun} is called under the ledger's lock. {@code onFailure} is passed to the receiver. */
    public HandlerPool(
            final Link link,
            final Policies policies,
            final WorkerOptions options,
            final Dispatcher dispatcher,
            final BiFunction<HeldJob, Receiver, JobRun> newRun,
            final Consumer<Throwable> onFailure) {
        this.dispatcher = dispatcher;
        this.newRun = newRun;
        ledger = new Ledger(options.concurrency(), this::startRun, link::nowNs, link::now, ISOLATION_PERMIT);
        receiver = new Receiver(link, ledger, policies, options, onFailure);
        deferredRuns = new DeferredRuns(ledger);
        progress = new ProgressReporter(link, policies);
    }

    public void start() {
        receiver.start();
        receiver.startRequests("progress", progress::step);
        receiver.startLoop("follow-ups", () -> {
            // This thread calls the listener, which may close the worker.
            HandlerThreads.markCurrent();
            deferredRuns.step();
        });
    }

    private Job startRun(final HeldJob held) {
        final JobRun run = newRun.apply(held, receiver);
        if (RunState.of(run.job).isTracked()) {
            progress.watch(held, run.job);
        }
        held.failAsHung = run::failAsHung;
        threads.execute(() -> run.run(dispatcher, deferredRuns));
        return run.job;
    }

    /** Returns whether a handler that closes its worker must still wait for another run. */
    public boolean holdsUpClosingHandler() {
        return ledger.any(job -> job.hasReports() || (job.isActive() && HandlerThreads.canBeAwaited(job.thread)))
                || ledger.isAnnouncing(thread -> thread != null && HandlerThreads.canBeAwaited(thread));
    }

    /** Returns why it waits. */
    public Optional<String> problem() {
        return receiver.outage().or(deferredRuns::problem);
    }

    /** Takes no further jobs. Only the first call returns true, and its caller must then close the pool. */
    public boolean stop() {
        if (isStopping.getAndSet(true)) {
            return false;
        }
        ledger.close();
        return true;
    }

    public boolean isStopping() {
        return isStopping.get();
    }

    /**
     * Waits for the runs, cancels those that outlast the grace period, and then lets the receiver {@link Receiver#finish}.
     *
     * @param precedesExit whether the process usually exits afterwards
     */
    public void drain(final GracePeriod grace, final Supplier<Optional<String>> problem, final boolean precedesExit) {
        final BooleanSupplier isIdle = () -> !ledger.any(this::holdsUpClosing);
        grace.await(isIdle, Duration.ZERO);
        ledger.cancelAll();
        grace.await(isIdle, GracePeriod.HANDLERS_END);
        if (precedesExit || receiver.hasGivenUp()) {
            // Otherwise these jobs would count as crashed.
            ledger.hungTooLong(job -> Duration.ZERO).forEach(job -> job.failAsHung.run());
        }
        final LateHandlers late = new LateHandlers(receiver);
        receiver.finish(grace, problem);
        late.serve();
        isDrained = true;
        new GracePeriod(GracePeriod.LISTENERS_TIME).await(this::haveRunsEnded, Duration.ZERO);
        grace.await(this::haveRunsEnded, GracePeriod.HANDLERS_END);
    }

    /** A run calls its listener after the cluster has answered, or after closing has stopped waiting for that. */
    private boolean haveRunsEnded() {
        return !ledger.any(job -> job.state == HeldJob.State.FINISHING && !HandlerThreads.isExiting(job.thread))
                && !ledger.isAnnouncing(thread -> !HandlerThreads.isExiting(thread));
    }

    private boolean holdsUpClosing(final HeldJob job) {
        if (job.state == HeldJob.State.HUNG && receiver.hasGivenUp()) {
            return false;
        }
        return job.state == HeldJob.State.DEFERRED || (job.isActive() && !HandlerThreads.isExiting(job.thread));
    }

    /** Ends closing. The receiver runs on only for the handlers that {@link #drain} has left behind. */
    public void end() {
        try {
            threads.shutdown();
            if (!isDrained) {
                // An error has ended the drain.
                ledger.endClosing();
                receiver.end();
            }
        } finally {
            closed.countDown();
        }
    }

    public boolean hasEnded() {
        return closed.getCount() == 0;
    }

    public void awaitEnd() throws InterruptedException {
        closed.await();
    }

    @Override
    public String toString() {
        return receiver.toString();
    }
}
