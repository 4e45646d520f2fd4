package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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
