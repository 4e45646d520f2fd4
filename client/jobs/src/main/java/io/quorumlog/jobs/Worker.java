package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.ERROR;

import io.quorumlog.jobs.internal.setup.PolicySource.NamedQueue;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.testing.Recorder;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.HandlerRules;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Reasons;
import io.quorumlog.jobs.internal.values.Threads;
import io.quorumlog.jobs.internal.worker.ClientParts;
import io.quorumlog.jobs.internal.worker.DeadJobWorker;
import io.quorumlog.jobs.internal.worker.Dispatcher;
import io.quorumlog.jobs.internal.worker.GracePeriod;
import io.quorumlog.jobs.internal.worker.HandlerPool;
import io.quorumlog.jobs.internal.worker.HandlerThreads;
import io.quorumlog.jobs.internal.worker.HeldJob;
import io.quorumlog.jobs.internal.worker.JobRun;
import io.quorumlog.jobs.internal.worker.Policies;
import io.quorumlog.jobs.internal.worker.QueueOrder;
import io.quorumlog.jobs.internal.worker.Receiver;
import io.quorumlog.jobs.internal.worker.WorkerOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(20);

    final Duration gracePeriod;
    final Policies policies;
    final HandlerPool pool;

    private final Jobs jobs;
    private final ClientParts client;
    private final WorkerOptions options;
    private final Dispatcher dispatcher;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    private volatile @Nullable DeadJobWorker deadJobWorker;

    /** Whether {@link Builder#run} has started it, after which a process usually exits. */
    private volatile boolean precedesExit;

    private Worker(final Jobs jobs, final WorkerOptions options, final JobHandler handler) {
        this.jobs = jobs;
        this.options = options;
        client = jobs.parts;
        gracePeriod = options.gracePeriod();
        dispatcher = new Dispatcher(handler, options.rules(), client.middleware());
        Builder.require(
                !options.failsWhenHung() || dispatcher.hasTimeLimit(),
                "failWhenHung needs a time limit, on the worker or on a route");
        policies = new Policies(client.setup(), options.queues(), this::beforeFirstRead);
        pool = new HandlerPool(client.link(), policies, options, dispatcher, this::newRun, this::fail);
    }

    private void start() {
        if (jobs.backend instanceof Recorder recorder) {
            for (final String queue : policies.queues()) {
                dispatcher.checkAttempts(recorder.allowAttempts(queue, dispatcher.mostAttempts()));
            }
            recorder.workers.add(policies.queues(), options, dispatcher, pool::isStopping);
            jobs.workers.add(this);
            return;
        }
        try {
            policies.refresh();
        } catch (JobsException e) {
            if (!Errors.isRetriable(e)) {
                throw e;
            }
        }
        jobs.workers.add(this);
        pool.start();
    }

    /** It raises the attempts only here, so that an operator can lower them while the worker runs. */
    private List<QueueSetup.Policy> beforeFirstRead(final List<QueueSetup.Policy> stored) {
        final List<QueueSetup.Policy> all = stored.stream()
                .map(policy -> client.setup().allowAttempts(policy, dispatcher.mostAttempts()))
                .toList();
        all.forEach(dispatcher::checkAttempts);
        final JobHandler onDead = options.onDead();
        if (onDead != null) {
            startDeadJobWorker(onDead, all.get(0).group());
        }
        return all;
    }

    private void startDeadJobWorker(final JobHandler onDead, final String group) {
        final DeadJobWorker worker = new DeadJobWorker(client, options, group, onDead);
        worker.start();
        deadJobWorker = worker;
        if (pool.isStopping()) {
            worker.stop(precedesExit);
        }
    }

    private Optional<DeadJobWorker> deadJobWorker() {
        return Optional.ofNullable(deadJobWorker);
    }

    private Stream<HandlerPool> pools() {
        return Stream.concat(Stream.of(pool), deadJobWorker().map(worker -> worker.pool).stream());
    }

    private JobRun newRun(final HeldJob held, final Receiver receiver) {
        return new JobRun(held, receiver, client, options.listener());
    }

    private void fail(final Throwable error) {
        if (failure.compareAndSet(null, error)) {
            Log.failure(ERROR, this + " has failed", error);
            stop();
        }
    }

    boolean hasEnded() {
        return pool.hasEnded();
    }

    /** Returns what it is doing, for a health check. */
    public State state() {
        if (failure.get() != null) {
            return State.FAILED;
        }
        if (pool.isStopping()) {
            return State.STOPPED;
        }
        if (pools().anyMatch(each -> each.ledger.has(HeldJob.State.HUNG))) {
            return State.UNHEALTHY;
        }
        return problem().isPresent() ? State.WAITING : State.RUNNING;
    }

    /** Returns why it has failed or waits. */
    public Optional<String> problem() {
        return Optional.ofNullable(failure.get())
                .map(Throwable::toString)
                .or(pool::problem)
                .or(() -> deadJobWorker().flatMap(DeadJobWorker::problem));
    }

    /** Begins to {@link #close} it, and returns at once. */
    public void stop() {
        if (pool.stop()) {
            deadJobWorker().ifPresent(worker -> worker.stop(precedesExit));
            Threads.create("closer", /* isDaemon= */ false, this::drain).start();
        }
    }

    private void drain() {
        try {
            final GracePeriod grace = new GracePeriod(gracePeriod);
            pool.drain(grace, this::problem, precedesExit);
            deadJobWorker().ifPresent(worker -> grace.await(worker::hasEnded, GracePeriod.CLOSING_END));
        } finally {
            pool.end();
            jobs.workers.remove(this);
        }
    }

    /**
     * Takes no further jobs, and waits for the running ones. After the grace period, it cancels them, and gives back those that stop.
     * It returns at most five seconds later, even in an outage. In a handler, it waits only for the other jobs. The job of a handler
     * that still runs then is renewed and reported in the background, which does not keep the JVM running.
     */
    @Override
    public void close() {
        stop();
        if (HandlerThreads.isInHandler()) {
            HandlerThreads.whileClosing(this::awaitOtherJobs);
        } else {
            awaitEnd();
        }
    }

    private void awaitOtherJobs() {
        final GracePeriod grace = new GracePeriod(gracePeriod);
        grace.await(() -> hasEnded() || pools().noneMatch(HandlerPool::holdsUpClosingHandler), GracePeriod.REPORTS_END);
    }

    private void awaitEnd() {
        boolean isInterrupted = false;
        while (!hasEnded()) {
            try {
                pool.awaitEnd();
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
        return pool.toString();
    }

    /** The options of a worker. */
    @SuppressWarnings("exports") // A caller compiles without the module of @Nullable.
    public static final class Builder {
        private static final String TWO_ORDERS =
                "weights and rotate both choose the order of the queues; use only one of them";

        private final Jobs jobs;
        private final List<NamedQueue> queues;
        private int concurrency = 1;
        private boolean rotates;
        private List<Integer> weights = List.of();
        private boolean failsWhenHung;
        private HandlerRules rules = HandlerRules.NONE;
        private @Nullable JobHandler onDead;
        private Duration gracePeriod = DEFAULT_GRACE_PERIOD;
        private @Nullable Consumer<JobResult> listener;

        Builder(final Jobs jobs, final List<JobQueue> queues) {
            require(!queues.isEmpty(), "a worker needs at least one queue");
            this.jobs = jobs;
            this.queues = queues.stream()
                    .map(queue -> new NamedQueue(queue.name(), queue.group))
                    .toList();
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
            require(weights.isEmpty(), TWO_ORDERS);
            QueueOrder.checkRotation(queueNames());
            rotates = true;
            return this;
        }

        /**
         * Shares the job starts among busy queues in a ratio, such as 3 to 1. It needs one number from 1 to 1,000 for each queue, and
         * excludes {@link #rotate}.
         */
        public Builder weights(final int... weights) {
            require(!rotates, TWO_ORDERS);
            final List<Integer> given = IntStream.of(weights).boxed().toList();
            QueueOrder.checkWeights(queueNames(), given);
            this.weights = given;
            return this;
        }

        private List<String> queueNames() {
            return queues.stream().map(NamedQueue::name).toList();
        }

        /**
         * Cancels a handler that runs for longer. Its job fails, unless it still returns normally. If the handler does not stop, the job
         * fails about one timeout later, with a {@link java.util.concurrent.TimeoutException}. By default there is no limit.
         */
        public Builder timeLimit(final Duration limit) {
            rules = rules.timeLimit(limit);
            return this;
        }

        /** Does the same with a limit that depends on the job; see {@link HandlerOptions}. */
        public Builder timeLimitFrom(final Function<Job, @Nullable Duration> function) {
            rules = rules.timeLimitFrom(function);
            return this;
        }

        /**
         * Sets the retry policy of the jobs whose route has none. Without it, the queue's timeout, backoff and attempts apply. The worker
         * {@linkplain RetryPolicy#attempts raises the queue's attempts} to the policy's.
         */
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
            onDead = JobRouter.withRoutes(Objects.requireNonNull(handler, "handler"));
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

        /**
         * Sets a listener that is called once for each run, after the cluster has answered its report. It is called in the handler's
         * thread, unless the handler hangs, or the job's follow-ups had to wait.
         */
        public Builder onResult(final Consumer<JobResult> resultListener) {
            listener = Objects.requireNonNull(resultListener);
            return this;
        }

        private Worker build(final JobHandler handler) {
            final WorkerOptions options = new WorkerOptions(
                    queues, concurrency, rotates, weights, rules, failsWhenHung, gracePeriod, listener, onDead);
            return new Worker(jobs, options, JobRouter.withRoutes(handler));
        }

        /**
         * Starts a worker in the background. It throws a {@link JobsException} if the cluster answers, and a queue is not usable. A later
         * failure shows only in {@link Worker#state} and in the log, so use {@link #run} if the process must fail with its worker.
         */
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
            worker.precedesExit = true;
            final Thread hook = Threads.create(
                    "shutdown",
                    /* isDaemon= */ false,
                    () -> {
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
                throw Errors.of(kind, worker + " has failed: " + reason, cause);
            }
        }
    }
}
