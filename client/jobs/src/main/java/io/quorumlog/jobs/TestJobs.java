package io.quorumlog.jobs;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.testing.RecordedWorkers;
import io.quorumlog.jobs.internal.testing.Recorder;
import io.quorumlog.jobs.internal.testing.TestWorker;
import io.quorumlog.jobs.internal.values.Reasons;
import io.quorumlog.jobs.internal.values.RunningJob;
import io.quorumlog.jobs.internal.values.Stacks;
import io.quorumlog.jobs.internal.values.StopRequest;
import io.quorumlog.jobs.internal.worker.Report;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Records jobs instead of sending them, for tests without a cluster. It is thread-safe.
 *
 * <pre>{@code
 * TestJobs test = new TestJobs();
 * new SignUp(test.jobs()).register("ada");
 * assertEquals(WELCOME.job(new Welcome("ada")), test.recorded("mail").get(0).fields());
 * test.drain("mail", router);
 * }</pre>
 *
 * <p>Middleware and validation are the real ones. It does not imitate rates or limits, nor the cluster's own checks: whether a
 * queue exists, a job is too large, or a rule is valid. Workers run jobs only in {@link #runWorker}.
 *
 * <p>A queue that is declared with {@link QueueOptions#tracked} keeps keys, states, progress and results. A wait runs no job, and times
 * out within a second.
 *
 * <p>An {@link Outbox} inserts its real row, which the test client never deletes, and the job is recorded at once. It remains recorded
 * after a rollback, unless it was sent through Spring's {@code JobOutbox}.
 */
public final class TestJobs {
    private interface Runner {
        void run(Recorder.Run run) throws Exception;
    }

    private static final int MAX_ADDED_RUNS = 100_000;

    private final Recorder recorder = new Recorder();
    private final Jobs jobs;

    /** Creates a test client without middleware. */
    public TestJobs() {
        this(List.of());
    }

    /** Creates a test client with middleware, of which the first is the outermost. */
    public TestJobs(final List<? extends Middleware> middleware) {
        // A link connects at its first use, so a closed one never does.
        final Link unused = new Link(QuorumLogClient.builder().servers("127.0.0.1:1"), Jobs.DEFAULT_TIMEOUT);
        unused.close();
        jobs = new Jobs(unused, middleware, recorder);
    }

    /** Returns the client for the code under test. */
    public Jobs jobs() {
        return jobs;
    }

    /** Lists a queue's jobs in the order of sending, except those that were replaced, canceled or drained. */
    public List<RecordedJob> recorded(final String queue) {
        return recorder.recorded(queue).stream().map(RecordedJob::new).toList();
    }

    /** Makes one further call that sends throw a {@link SendException} of this kind, and record nothing. An outbox ignores it. */
    public void failNextSend(final JobsException.Kind kind) {
        recorder.failNextSend(kind);
    }

    /**
     * Runs a queue's due jobs in this thread, including those that they add to it, and returns their number. A recurring job runs
     * only after {@link JobHandle#retry}. Nothing runs while the queue is paused.
     *
     * @throws Exception the first error of the handler; its job is removed, or dead if the queue is tracked, and leaves no follow-ups
     */
    public int drain(final String queue, final JobHandler handler) throws Exception {
        return drain(queue, Instant.MIN, handler);
    }

    /** Does the same, and also runs the jobs that are due by a later time, in the order of their times. */
    public int drain(final String queue, final Instant until, final JobHandler handler) throws Exception {
        final JobHandler wrapped = jobs.middleware.around(Objects.requireNonNull(handler, "handler"));
        return runDue(queue, until, run -> run(run, wrapped));
    }

    /**
     * Runs the same jobs as {@link #drain}, but with the handler and the options of the queue's started worker. It retries a failed job
     * at once, and passes a dead one to {@link Worker.Builder#onDead}.
     *
     * @throws Exception an error of that handler, or of the listener for results
     */
    public List<RecordedAttempt> runWorker(final String queue) throws Exception {
        return runWorker(queue, Instant.MIN);
    }

    /** Does the same, and also runs the jobs that are due by a later time. */
    public List<RecordedAttempt> runWorker(final String queue, final Instant until) throws Exception {
        final RecordedWorkers.Started started = recorder.workers.of(queue).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "no worker of '" + queue + "' is running; start one with this test client first"));
        final TestWorker worker = new TestWorker(started, jobs.parts, recorder, queue);
        runDue(queue, until, run -> worker.runToEnd(run.recorded()));
        return List.copyOf(worker.attempts);
    }

    /** Cancels one more attempt in {@link #runWorker} as soon as it starts, as its time limit would. */
    public void timeOutNextAttempt() {
        recorder.planTimeout();
    }

    /** Returns the number of jobs. */
    private int runDue(final String queue, final Instant until, final Runner runner) throws Exception {
        final int most = recorder.recorded(queue).size() + MAX_ADDED_RUNS;
        for (int runs = 0; runs <= most; runs++) {
            final Optional<Recorder.Run> next = recorder.beginRun(queue, until, jobs.middleware);
            if (next.isEmpty()) {
                return runs;
            }
            try {
                runner.run(next.get());
            } finally {
                recorder.resetClock();
                recorder.trimDead(queue);
            }
        }
        throw new IllegalStateException(
                "the jobs of '" + queue + "' have added over 100,000 others; check whether one adds itself forever");
    }

    private void run(final Recorder.Run run, final JobHandler handler) throws Exception {
        try {
            RunningJob.callHandler(handler, run.job());
        } catch (Throwable thrown) {
            final String reason = Reasons.of(thrown);
            recorder.onFailure(run, reason, new Report.Details(Stacks.of(thrown), Integer.MAX_VALUE));
            recorder.cancelIfSuperseded(run);
            recorder.endRun(run, reason);
            if (thrown instanceof StopRequest.StoppedEarly) {
                return; // The handler has not thrown it.
            }
            throw thrown;
        }
        recorder.endRun(run, null);
    }

    /** Forgets all jobs, deduplication IDs, pauses and requested failures. Tracked queues stay tracked. */
    public void clear() {
        recorder.clear();
    }
}
