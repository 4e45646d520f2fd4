package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.RecordedAttempt;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.MiddlewareChain;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.ClientParts;
import io.quorumlog.jobs.internal.worker.DeadLetterGroups;
import io.quorumlog.jobs.internal.worker.Dispatcher;
import io.quorumlog.jobs.internal.worker.Ending;
import io.quorumlog.jobs.internal.worker.Report;
import io.quorumlog.jobs.internal.worker.WorkerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the jobs of {@link TestJobs} as a worker would, but in the caller's thread, and without the delays between their attempts. */
public final class TestWorker {
    private static final int MAX_RUNS = 10_000;

    public final List<RecordedAttempt> attempts = new ArrayList<>();

    private final String name;
    private final WorkerOptions options;
    private final Dispatcher dispatcher;
    private final ClientParts client;
    private final Recorder recorder;
    private final QueueSetup.Policy policy;

    public TestWorker(
            final RecordedWorkers.Started started,
            final ClientParts client,
            final Recorder recorder,
            final String queue) {
        name = started.name();
        options = started.options();
        dispatcher = started.dispatcher();
        this.client = client;
        this.recorder = recorder;
        policy = recorder.policy(queue);
    }

    public void runToEnd(final Entry recorded) throws Exception {
        int number = 1;
        for (int runs = 0; runs < MAX_RUNS; runs++) {
            final Recorder.Run run = recorder.beginAttempt(recorded, number, name, client.middleware());
            final RecordedAttempt attempt = runAttempt(run, number);
            attempts.add(attempt);
            if (attempt.delay().isEmpty() || !recorder.isRetrying(recorded)) {
                return;
            }
            if (attempt.outcome() == Outcome.FAILED) {
                number++;
            }
        }
        throw new IllegalStateException(
                "a job of '" + policy.queue() + "' has run 10,000 times; check whether it is always postponed");
    }

    private RecordedAttempt runAttempt(final Recorder.Run run, final int number) throws Exception {
        final Job job = run.job();
        final long startNs = System.nanoTime();
        final Optional<Throwable> error = call(job);
        final Ending success = new Ending(recorder.isRunning(run.recorded()) ? Outcome.DONE : Outcome.LOST, null);
        final Ending ending =
                error.map(thrown -> Ending.of(job, thrown, cancellation(run))).orElse(success);
        if (error.isEmpty()) {
            recorder.endRun(run, null);
        }
        final Report sent = ending.report();
        if (sent != null && sent.details() != null) {
            recorder.onFailure(run, Objects.requireNonNull(sent.reason()), sent.details());
        }
        final Report report = recorder.cancelIfSuperseded(run) ? null : sent;
        final Optional<Duration> delay = report == null ? Optional.empty() : apply(report.at(number, 0), run, number);
        final JobResult result = new JobResult(job, ending.outcome(), Link.since(startNs), error);
        Optional.ofNullable(options.listener()).ifPresent(listener -> listener.accept(result));
        if (report != null && delay.isEmpty()) {
            final Optional<String> reason =
                    Optional.ofNullable(report.at(number, 0).reason());
            callOnDead(run.recorded(), new Death(policy.queue(), run.recorded().messageId(), number, reason));
        }
        return new RecordedAttempt(
                job, number, ending.outcome(), error, delay, Optional.ofNullable(RunState.of(job).timeLimit));
    }

    private Optional<Throwable> call(final Job job) {
        final boolean timesOut = recorder.takePlannedTimeout();
        if (timesOut) {
            RunState.of(job).stopRequest.make(CancelReason.TIME_LIMIT, Thread.currentThread());
        }
        try {
            dispatcher.call(job, policy);
            return Optional.empty();
        } catch (Throwable thrown) {
            return Optional.of(thrown);
        } finally {
            RunState.of(job).hasEnded = true;
            if (timesOut) {
                Thread.interrupted();
            }
        }
    }

    private @Nullable CancelReason cancellation(final Recorder.Run run) {
        if (!recorder.isRunning(run.recorded())) {
            return CancelReason.LOST;
        }
        return RunState.of(run.job()).stopRequest.reason();
    }

    /** Does what the cluster would do with a report, and returns the delay unless the job dies. */
    private Optional<Duration> apply(final Report report, final Recorder.Run run, final int number) {
        if (report.isFinal(number, policy.attempts())) {
            recorder.endRun(run, Objects.requireNonNull(report.reason()));
            return Optional.empty();
        }
        final Long delayMs = report.delayMs();
        final Duration delay = delayMs == null ? policy.timeoutOf(number) : Duration.ofMillis(delayMs);
        recorder.awaitRetry(run, report, delay);
        return Optional.of(delay);
    }

    private void callOnDead(final Entry recorded, final Death death) throws Exception {
        final JobHandler onDead = options.onDead();
        if (onDead == null) {
            return;
        }
        final MiddlewareChain middleware = client.middleware();
        final Dispatcher deadJobDispatcher =
                new Dispatcher(onDead, options.forDeadJobs().rules(), middleware);
        final Job job = RunState.of(recorded.job(1, middleware)).asDead(death).job;
        if (deadJobDispatcher.hasHandlerFor(job)) {
            final DeadLetterGroups groups = new DeadLetterGroups(client.link(), policy.group());
            deadJobDispatcher.call(job, groups.policy(policy.queue(), policy.timeoutMs()));
            recorder.endRun(new Recorder.Run(recorded, job), null);
        }
    }
}
