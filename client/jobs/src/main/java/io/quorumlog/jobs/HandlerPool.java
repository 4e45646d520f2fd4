package io.quorumlog.jobs;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the jobs of one {@link Receiver} in threads. Its owner closes it with {@link #stop}, {@link #drain} and {@link #end}, in this
 * order. Thread-safe.
 */
final class HandlerPool {
    /** A process runs one isolated job at a time, so that a job that crashes it takes no other isolated job along. */
    private static final Semaphore ISOLATION_PERMIT = new Semaphore(1);

    final Ledger ledger;

    private final Receiver receiver;
    private final Dispatcher dispatcher;
    private final DeferredRuns deferredRuns;
    private final ProgressReporter progress;
    private final BiFunction<HeldJob, Receiver, JobRun> newRun;
    private final ExecutorService threads = Executors.newCachedThreadPool(HandlerPool::newThread);
    private final AtomicBoolean isStopping = new AtomicBoolean();

    /** {@code newRun} is called under the ledger's lock. {@code onFailure} is passed to the receiver. */
    HandlerPool(
            final Link link,
            final Policies policies,
            final WorkerOptions options,
            final Dispatcher dispatcher,
            final BiFunction<HeldJob, Receiver, JobRun> newRun,
            final Consumer<Throwable> onFailure) {
        this.dispatcher = dispatcher;
        this.newRun = newRun;
        ledger = new Ledger(options.concurrency(), this::startRun, System::nanoTime, ISOLATION_PERMIT);
        receiver = new Receiver(link, ledger, policies, options, onFailure);
        deferredRuns = new DeferredRuns(ledger);
        progress = new ProgressReporter(link, policies);
    }

    private static Thread newThread(final Runnable task) {
        return Threads.create(
                "job",
                /* isDaemon= */ true,
                () -> {
                    HandlerThreads.markCurrent();
                    task.run();
                });
    }

    void start() {
        receiver.start();
        receiver.startLoop("progress", progress::step);
        receiver.startLoop("follow-ups", () -> {
            // This thread calls the listener, which may close the worker.
            HandlerThreads.markCurrent();
            deferredRuns.step();
        });
    }

    private Job startRun(final HeldJob held) {
        final JobRun run = newRun.apply(held, receiver);
        if (run.job.isTracked()) {
            progress.watch(held, run.job);
        }
        threads.execute(() -> run.run(dispatcher, deferredRuns));
        return run.job;
    }

    boolean holdsAny(final Predicate<HeldJob> condition) {
        return ledger.any(condition);
    }

    /** Returns why it waits. */
    Optional<String> problem() {
        return receiver.outage().or(deferredRuns::problem);
    }

    /** Takes no further jobs. Only the first call returns true, and its caller must then close the pool. */
    boolean stop() {
        if (isStopping.getAndSet(true)) {
            return false;
        }
        ledger.close();
        return true;
    }

    boolean isStopping() {
        return isStopping.get();
    }

    /** Waits for the runs, cancels those that outlast the grace period, and then lets the receiver {@link Receiver#finish}. */
    void drain(final GracePeriod grace, final Supplier<Optional<String>> problem) {
        final BooleanSupplier isIdle = () -> !ledger.any(this::holdsUpClosing);
        grace.await(isIdle, Duration.ZERO);
        ledger.cancelAll();
        grace.await(isIdle, GracePeriod.HANDLERS_END);
        receiver.finish(grace, problem);
    }

    private boolean holdsUpClosing(final HeldJob job) {
        if (receiver.hasGivenUp(job)) {
            return false;
        }
        return job.state == HeldJob.State.DEFERRED || (job.isActive() && !HandlerThreads.isExiting(job.thread));
    }

    /** Gives up the jobs that are left, and lets the threads end. */
    void end() {
        ledger.abandon();
        threads.shutdown();
        receiver.end();
    }

    boolean hasEnded() {
        return receiver.hasEnded();
    }

    void awaitEnd() throws InterruptedException {
        receiver.awaitEnd();
    }

    @Override
    public String toString() {
        return receiver.toString();
    }
}
