package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.ERROR;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs of some queues in threads, and renews them meanwhile. It outlasts any outage, and no job ends it. A wrong password, a
 * missing right or a deleted queue does. It is thread-safe, and keeps the JVM running until it is closed.
 */
public final class Worker implements AutoCloseable {
    /** What a worker is doing. */
    public enum State {
        /** It runs jobs, or waits for one. */
        RUNNING,
        /** It waits for the end of an outage, some jobs' follow-ups must wait, or it can't read its dead letters. */
        WAITING,
        /** A handler ignores its time limit, and only a restart frees its thread. */
        UNHEALTHY,
        /** An error has ended it. */
        FAILED,
        /** It is closing or closed. */
        STOPPED
    }

    // When the steps of closing end, after the grace period.
    private static final Duration HANDLERS_END = Duration.ofSeconds(2);
    private static final Duration REPORTS_END = Duration.ofSeconds(4);
    static final Duration CLOSING_END = Duration.ofMillis(4500);

    static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(20);

    /** A process runs one isolated job at a time, so that a job that crashes it takes no other isolated job along. */
    private static final Semaphore ISOLATION_PERMIT = new Semaphore(1);

    private static final ThreadLocal<Boolean> IS_HANDLER_THREAD = ThreadLocal.withInitial(() -> false);

    /** These must not wait for each other. */
    private static final Set<@Nullable Thread> CLOSING_HANDLERS = Collections.synchronizedSet(new HashSet<>());

    final Link link;
    final Ledger ledger;
    final Policies policies;
    final Outages outages;
    final Dispatcher dispatcher;
    final WorkerOptions options;
    final DeferredRuns deferredRuns;
    final ProgressReporter progress;
    final Jobs jobs;
    final Duration gracePeriod;

    private final Watchdog watchdog;
    private final Fetcher fetcher;
    private final Thread reader;
    private final ExecutorService handlers = Executors.newCachedThreadPool(task -> thread("job", true, () -> {
        IS_HANDLER_THREAD.set(true);
        task.run();
    }));
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Only the second worker, which calls onDead, has these. No refusal ends it. */
    private final @Nullable DeadLetterGroups deadLetterGroups;

    private volatile @Nullable Worker deadJobWorker;

    private Worker(
            final Jobs jobs,
            final WorkerOptions options,
            final JobHandler handler,
            final @Nullable DeadLetterGroups deadLetterGroups) {
        this.jobs = jobs;
        this.options = options;
        this.deadLetterGroups = deadLetterGroups;
        dispatcher = new Dispatcher(handler, options.rules(), jobs.middleware);
        Builder.require(
                !options.failsWhenHung() || dispatcher.hasTimeLimit(),
                "failWhenHung needs a time limit, on the worker or on a route");
        link = jobs.link;
        gracePeriod = options.gracePeriod();
        ledger = new Ledger(options.concurrency(), this::startRun, System::nanoTime, ISOLATION_PERMIT);
        deferredRuns = new DeferredRuns(ledger);
        final Policies.Source source = deadLetterGroups == null ? jobs.setup : deadLetterGroups;
        policies = new Policies(source, options.queues(), this::beforeFirstRead);
        progress = new ProgressReporter(link, policies);
        outages = new Outages("the worker of " + policies.queues());
        watchdog = new Watchdog(ledger, policies, options.failsWhenHung() ? gracePeriod : null);
        fetcher = new Fetcher(link, ledger, policies, options.concurrency(), options.rotates());
        reader = thread("reader", false, () -> repeat(fetcher::step, ledger::isClosing));
    }

    private void start() {
        if (jobs.backend instanceof Recorder recorder) {
            recorder.onStarted(this);
            jobs.workers.add(this);
            return;
        }
        try {
            policies.refresh();
        } catch (JobsException e) {
            if (!e.isRetriable()) {
                throw e;
            }
        }
        jobs.workers.add(this);
        startLoops();
    }

    private void beforeFirstRead(final List<QueueSetup.Policy> all) {
        all.forEach(dispatcher::checkAttempts);
        final JobHandler onDead = options.onDead();
        if (onDead != null) {
            startDeadJobWorker(onDead, all.get(0).group());
        }
    }

    private void startDeadJobWorker(final JobHandler onDead, final String group) {
        final Worker worker = new Worker(jobs, options.forDeadJobs(), onDead, new DeadLetterGroups(jobs, group));
        try {
            worker.policies.refresh();
        } catch (JobsException e) {
            // If the cluster is too full for a new group, only running jobs can empty it.
            if (e.kind() != JobsException.Kind.FULL) {
                throw e;
            }
        }
        worker.startLoops();
        deadJobWorker = worker;
        if (isStopping.get()) {
            worker.stop();
        }
    }

    private Optional<Worker> deadJobWorker() {
        return Optional.ofNullable(deadJobWorker);
    }

    private boolean holdsAny(final Predicate<HeldJob> condition) {
        return ledger.any(condition)
                || deadJobWorker()
                        .filter(worker -> worker.ledger.any(condition))
                        .isPresent();
    }

    private void startLoops() {
        reader.start();
        startLoop("reporter", new Reporter(link, ledger, policies)::step);
        startLoop("renewer", new Renewer(link, ledger, policies)::step);
        startLoop("progress", progress::step);
        startLoop("watchdog", watchdog::step);
        startLoop("follow-ups", () -> {
            // This thread calls the listener, which may close the worker.
            IS_HANDLER_THREAD.set(true);
            deferredRuns.step();
        });
    }

    private void startLoop(final String name, final Runnable step) {
        thread(name, true, () -> repeat(step, this::hasEnded)).start();
    }

    private static Thread thread(final String name, final boolean isDaemon, final Runnable task) {
        final Thread thread = new Thread(task, "quorumlog-" + name);
        thread.setDaemon(isDaemon);
        return thread;
    }

    private Job startRun(final HeldJob held) {
        final JobRun run = deadLetterGroups == null
                ? new JobRun(this, held)
                : new DeadJobRun(this, held, DeadLetter.of(held.fields), deadLetterGroups);
        handlers.execute(run);
        return run.job;
    }

    private void repeat(final Runnable step, final BooleanSupplier isOver) {
        long answersAtFailure = -1;
        for (int failures = 0; !isOver.getAsBoolean(); ) {
            try {
                step.run();
                // A step that had nothing to send does not end an outage.
                if (link.answers() != answersAtFailure) {
                    outages.onSuccess();
                }
                failures = 0;
            } catch (OutOfMemoryError e) {
                // A handler has probably filled the heap, and is about to fail.
                failures++;
                Link.backOff(failures);
            } catch (RuntimeException | Error e) {
                if (e instanceof JobsException refusal && refusal.isRetriable()) {
                    answersAtFailure = link.answers();
                    // The first repeat usually finds the new leader, and logging would delay it.
                    if (failures > 0) {
                        outages.onFailure(refusal);
                    }
                } else if (deadLetterGroups != null && !hasEnded()) {
                    // The next refresh creates a deleted group again.
                    policies.invalidate();
                    answersAtFailure = link.answers();
                    outages.onFailure(e);
                } else if (!hasEnded() && failure.compareAndSet(null, e)) {
                    Log.failure(ERROR, this + " has failed", e);
                    stop();
                }
                Link.backOff(failures);
                failures++;
            }
        }
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    static boolean isInHandler() {
        return IS_HANDLER_THREAD.get();
    }

    /** Returns what it is doing, for a health check. */
    public State state() {
        if (failure.get() != null) {
            return State.FAILED;
        }
        if (isStopping.get()) {
            return State.STOPPED;
        }
        if (holdsAny(job -> job.state == HeldJob.State.HUNG)) {
            return State.UNHEALTHY;
        }
        return problem().isPresent() ? State.WAITING : State.RUNNING;
    }

    /** Returns why it has failed or waits. */
    public Optional<String> problem() {
        return Optional.ofNullable(failure.get())
                .map(Throwable::toString)
                .or(outages::cause)
                .or(deferredRuns::problem)
                .or(() -> deadJobWorker().flatMap(Worker::problem));
    }

    /** Begins to {@link #close} it, and returns at once. */
    public void stop() {
        if (!isStopping.getAndSet(true)) {
            ledger.close();
            deadJobWorker().ifPresent(Worker::stop);
            thread("closer", false, () -> {
                        try {
                            drain();
                        } finally {
                            ledger.abandon();
                            handlers.shutdown();
                            ended.countDown();
                            jobs.workers.remove(this);
                        }
                    })
                    .start();
        }
    }

    private void drain() {
        final long startNs = System.nanoTime();
        final BooleanSupplier isIdle = () -> !ledger.any(this::holdsUpClosing);
        poll(isIdle, startNs, Duration.ZERO);
        ledger.cancelAll();
        poll(isIdle, startNs, HANDLERS_END);
        if (!poll(() -> !reader.isAlive() && !ledger.has(HeldJob.State.REPORTING), startNs, REPORTS_END)) {
            final String reason = problem().map(text -> ": " + text).orElse("");
            Log.warn(this + " closes without an answer from the cluster, so its last jobs may run again" + reason);
        } else if (policies.areKnown()) {
            final Thread last = thread("closer", true, this::deleteConsumers);
            last.start();
            poll(() -> !last.isAlive(), startNs, CLOSING_END);
        }
        deadJobWorker().ifPresent(worker -> poll(worker::hasEnded, startNs, CLOSING_END));
    }

    private boolean holdsUpClosing(final HeldJob job) {
        if (job.state == HeldJob.State.HUNG && watchdog.hasGivenUp()) {
            return false;
        }
        return job.state == HeldJob.State.DEFERRED || (job.isActive() && !isExiting(job.thread));
    }

    private void deleteConsumers() {
        try {
            link.retry(
                    () -> {
                        fetcher.recover();
                        return true;
                    },
                    unused -> !hasEnded());
        } catch (JobsException e) {
            Log.warn(this + " could not delete its consumer: " + e.getMessage());
        }
    }

    private boolean poll(final BooleanSupplier condition, final long startNs, final Duration afterGrace) {
        while (!condition.getAsBoolean()) {
            if (Link.since(startNs).minus(afterGrace).compareTo(gracePeriod) >= 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        return true;
    }

    /** System.exit waits for the shutdown hooks, which must not wait for its caller. */
    private static boolean isExiting(final @Nullable Thread thread) {
        return thread != null
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }

    /**
     * Takes no further jobs, and waits for the running ones. After the grace period, it cancels them, and gives back those that stop.
     * It returns at most five seconds later, even in an outage. In a handler, it waits only for the other jobs.
     */
    @Override
    public void close() {
        stop();
        if (!isInHandler()) {
            awaitEnd();
            return;
        }
        CLOSING_HANDLERS.add(Thread.currentThread());
        try {
            poll(() -> hasEnded() || !holdsAny(Worker::holdsUpClosingHandler), System.nanoTime(), REPORTS_END);
        } finally {
            CLOSING_HANDLERS.remove(Thread.currentThread());
        }
    }

    private static boolean holdsUpClosingHandler(final HeldJob job) {
        if (job.isActive()) {
            return !CLOSING_HANDLERS.contains(job.thread) && !isExiting(job.thread);
        }
        return job.state == HeldJob.State.REPORTING;
    }

    private void awaitEnd() {
        boolean isInterrupted = false;
        while (!hasEnded()) {
            try {
                ended.await();
            } catch (InterruptedException e) {
                isInterrupted = true;
                stop();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "the worker of " + policies.queues();
    }

    /** The options of a worker. */
    @SuppressWarnings("exports") // A caller compiles without the module of @Nullable.
    public static final class Builder {
        private final Jobs jobs;
        private final List<JobQueue> queues;
        private int concurrency = 1;
        private boolean rotates;
        private boolean failsWhenHung;
        private HandlerRules rules = HandlerRules.NONE;
        private @Nullable JobHandler onDead;
        private Duration gracePeriod = DEFAULT_GRACE_PERIOD;
        private Consumer<JobResult> listener = result -> {};

        Builder(final Jobs jobs, final List<JobQueue> queues) {
            require(!queues.isEmpty(), "a worker needs at least one queue");
            this.jobs = jobs;
            this.queues = queues;
        }

        private static void require(final boolean holds, final String message) {
            if (!holds) {
                throw new IllegalArgumentException(message);
            }
        }

        /** Sets how many jobs it runs at once, by default 1. */
        public Builder concurrency(final int count) {
            require(count >= 1 && count <= 10_000, "the concurrency must be from 1 to 10,000, but is " + count);
            concurrency = count;
            return this;
        }

        /** Makes the queues take turns, so that a busy one starves no other. */
        public Builder rotate() {
            rotates = true;
            return this;
        }

        /** Cancels a handler that runs for longer. Its job fails, unless it still returns normally. By default there is no limit. */
        public Builder timeLimit(final Duration limit) {
            rules = rules.timeLimit(limit);
            return this;
        }

        /** Does the same with a limit that depends on the job; see {@link HandlerOptions}. */
        public Builder timeLimitFrom(final Function<Job, @Nullable Duration> function) {
            rules = rules.timeLimitFrom(function);
            return this;
        }

        /** Sets the retry policy of the jobs whose route has none. Without it, the queue's timeout, backoff and attempts apply. */
        public Builder retry(final RetryPolicy policy) {
            rules = rules.withRetry(policy);
            return this;
        }

        /** Does the same with a policy that depends on the job; see {@link HandlerOptions}. */
        public Builder retryFrom(final Function<Job, @Nullable RetryPolicy> function) {
            rules = rules.withRetryFrom(function);
            return this;
        }

        /**
         * Sets a handler or a router that is called at least once, on one of the queue's workers, for each job that dies, also by a
         * crash; see {@link Job#death}. The dead letter stays. After ten failed calls, the worker logs the job and gives it up. The time
         * limit defaults to five minutes.
         */
        public Builder onDead(final JobHandler handler) {
            onDead = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * Makes the worker fail once handlers that ignore their {@link #timeLimit} have held every slot for a further grace period.
         * {@link #run} then throws, so that the process can exit and be restarted.
         */
        public Builder failWhenHung() {
            failsWhenHung = true;
            return this;
        }

        /** Sets how long closing waits for running jobs, by default 20 seconds. */
        public Builder gracePeriod(final Duration period) {
            require(!period.isNegative(), "the grace period is negative: " + period);
            gracePeriod = period;
            return this;
        }

        /** Sets a listener for each run's end. It is called in the handler's thread, unless the job's follow-ups had to wait. */
        public Builder onResult(final Consumer<JobResult> resultListener) {
            listener = Objects.requireNonNull(resultListener);
            return this;
        }

        private Worker build(final JobHandler handler) {
            final WorkerOptions options = new WorkerOptions(
                    queues, concurrency, rotates, rules, failsWhenHung, gracePeriod, listener, onDead);
            return new Worker(jobs, options, handler, null);
        }

        /** Starts a worker in the background. It throws a {@link JobsException} if the cluster answers, and a queue is not usable. */
        public Worker start(final JobHandler handler) {
            final Worker worker = build(handler);
            worker.start();
            return worker;
        }

        /**
         * Runs a worker until the JVM shuts down, as at SIGTERM, until the client is closed, or until this thread is interrupted. It is
         * meant for {@code main}, and throws a {@link JobsException} if the worker fails. A shutdown also closes the client's other workers,
         * and waits for its sends.
         */
        public void run(final JobHandler handler) {
            final Worker worker = build(handler);
            final Thread hook = thread("shutdown", false, () -> {
                worker.stop();
                jobs.drain();
                worker.close();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                worker.start();
                worker.awaitEnd();
            } finally {
                try {
                    Runtime.getRuntime().removeShutdownHook(hook);
                } catch (IllegalStateException e) {
                    // The JVM is shutting down, and has started the hook.
                }
            }
            final Throwable cause = worker.failure.get();
            if (cause != null) {
                final JobsException.Kind kind =
                        cause instanceof JobsException error ? error.kind() : JobsException.Kind.OTHER;
                final String reason = cause instanceof JobsException ? cause.getMessage() : Reasons.of(cause);
                throw new JobsException(kind, worker + " has failed: " + reason).causedBy(cause);
            }
        }
    }
}
