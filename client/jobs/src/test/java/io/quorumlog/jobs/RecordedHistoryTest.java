package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What history.txt can't show of the test client, because its queues have one attempt and no started worker. */
class RecordedHistoryTest {
    private final TestJobs test = new TestJobs();
    private final Jobs jobs = test.jobs();
    private final JobQueue queue =
            jobs.declare("mail", QueueOptions.defaults().tracked().attempts(30).keepDead(0));

    @Test
    void eachAttemptResumesFromTheLastOneAndTheNewestTwentyFailuresStay() throws Exception {
        final JobHandle handle = queue.submit(Map.of());
        jobs.worker(queue).retry(RetryPolicy.attempts(26).delay(Duration.ZERO)).start(job -> {
            final int step = job.lastProgress().map(Integer::parseInt).orElse(0) + 1;
            job.setProgress(Integer.toString(step));
            if (step <= 26) {
                throw step == 10 ? JobFailure.postpone(Duration.ZERO) : new IOException("step " + step);
            }
            job.setResult(queue.workers() + " " + handle.status().maxAttempts().orElseThrow());
        });
        test.runWorker("mail");
        assertEquals(
                List.of(new WorkerInfo("test-1", 1)) + " 26", handle.status().result());
        final List<FailedAttempt> failures = handle.failures();
        assertEquals(
                IntStream.rangeClosed(6, 25).boxed().toList(),
                failures.stream().map(FailedAttempt::attempt).toList());
        assertEquals(Optional.of("java.io.IOException"), failures.get(0).errorClass());
        assertEquals("test-1", failures.get(0).worker());
    }

    @Test
    void onResultSeesTheJobAsItsReportHasLeftIt() throws Exception {
        final JobHandle handle = queue.submit(Map.of());
        final List<String> seen = new ArrayList<>();
        final List<JobFailure> failures = List.of(
                JobFailure.postpone(Duration.ofHours(1)),
                JobFailure.retryIn(Duration.ofHours(1), "later"),
                JobFailure.reject("no"));
        jobs.worker(queue)
                .onResult(result -> {
                    final JobStatus status = handle.status();
                    seen.add(status.state() + " " + status.attempts() + " "
                            + status.error().isPresent() + " "
                            + status.nextRun().isPresent() + " "
                            + queue.counts().retrying());
                    assertEquals(List.of(new WorkerInfo("test-1", 0)), queue.workers());
                })
                .start(job -> {
                    throw failures.get(seen.size());
                });
        test.runWorker("mail");
        assertEquals(List.of("RETRYING 0 false true 1", "RETRYING 1 true true 1", "DEAD 2 true false 0"), seen);
    }

    @Test
    void supersededJobIsNeitherRetriedNorDead() throws Exception {
        final Iterator<Exception> errors = List.of(
                        new IOException(), JobFailure.postpone(Duration.ofHours(1)), JobFailure.reject("no"))
                .iterator();
        final List<Job> dead = new ArrayList<>();
        queue.submit(Submission.of(Map.of()).key("k"));
        jobs.worker(queue).onDead(dead::add).start(job -> {
            if (errors.hasNext()) {
                queue.submit(Submission.of(Map.of()).key("k").replace());
                throw errors.next();
            }
        });
        assertEquals(
                List.of(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()),
                test.runWorker("mail").stream().map(RecordedAttempt::delay).toList());
        assertEquals(List.of(), dead);
    }

    @Test
    void changesReachAJobThatWaitsForItsRetry() throws Exception {
        final JobHandle handle = queue.submit(Submission.of(Map.of()).key("k"));
        final Iterator<Runnable> changes = List.<Runnable>of(
                        () -> assertEquals(JobHandle.Retrial.RETRIED, handle.retry()),
                        () -> assertFalse(
                                queue.submit(Submission.of(Map.of()).key("k").replace())
                                        .added()),
                        () -> {
                            assertTrue(queue.submit(
                                            Submission.of(Map.of()).key("k").until(Until.STARTED))
                                    .added());
                            assertEquals(JobQueue.Cancellation.CANCELED, queue.cancel("k"));
                        })
                .iterator();
        jobs.worker(queue).onResult(result -> changes.next().run()).start(ScriptedTest.throwing(new IOException()));
        assertEquals(
                List.of(1, 2, 1),
                test.runWorker("mail").stream().map(RecordedAttempt::attempt).toList());
        assertEquals(JobState.CANCELED, handle.status().state());
    }

    @Test
    void aDeadJobStaysUntilOnDeadHasFinishedIt() throws Exception {
        final JobHandle handle = queue.submit(Map.of());
        final List<JobState> seen = new ArrayList<>();
        final Worker worker = jobs.worker(queue)
                .onDead(job -> seen.add(handle.status().state()))
                .start(ScriptedTest.throwing(JobFailure.reject("no")));
        test.runWorker("mail");
        assertEquals(List.of(JobState.DEAD), seen);
        assertEquals(JobState.UNKNOWN, handle.status().state());
        worker.close();
        assertEquals(List.of(), queue.workers());
    }

    @Test
    void aRuleThatAllowsOverlapsRunsEachTime() throws Exception {
        queue.repeat("r", Rule.every(Duration.ofHours(1)).overlap(Overlap.ALLOW), Map.of());
        queue.job("r").retry();
        queue.job("r").retry();
        assertEquals(2, test.drain("mail", job -> assertTrue(job.dueAt().isPresent())));
    }

    @Test
    void aTestCanSeedAHandlersCheckpoint() {
        final Job job = Job.of(Map.of(), 2);
        job.setProgress("50");
        assertEquals(Optional.of("50"), job.lastProgress());
    }
}
