package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.jobs.internal.values.NewJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A handler that submits its own key, in the cases that tracked.txt can't show. */
final class OwnKeyTest {
    private static final Submission POLL = Submission.of(Map.of()).key("k");
    private static final Submission NEXT = POLL.delay(Duration.ofHours(1));

    private final TestJobs test = new TestJobs();
    private final JobQueue queue =
            test.jobs().declare("mail", QueueOptions.defaults().tracked());
    private final List<Boolean> added = new ArrayList<>();

    @Test
    void aRetryAddsNoSecondSuccessor() throws Exception {
        queue.submit(POLL);
        test.jobs().worker(queue).start(job -> {
            added.add(queue.submit(NEXT).added());
            if (job.attempt() == 1) {
                throw new IllegalStateException("broken");
            }
        });
        test.runWorker("mail");
        assertEquals(List.of(true, false), added);
    }

    @Test
    void aDuplicateWithADelayIsNoReasonForAWarning() throws Exception {
        final JobHandle poll = queue.submit(POLL);
        test.drain("mail", job -> {
            added.add(queue.submit(NEXT.until(Until.ENDED)).added());
            poll.cancel(JobState.RUNNING);
            added.add(queue.submit(NEXT).added());
            added.add(queue.submit(POLL.delay(Duration.ZERO)).added());
        });
        assertEquals(List.of(false, false, false), added);
        assertFalse(test.jobs().warnings.hasWarnedOfOwnKey.get());
    }

    @Test
    void anotherThreadsSubmissionIsADuplicate() throws Exception {
        queue.submit(POLL);
        test.drain(
                "mail",
                job -> added.add(CompletableFuture.supplyAsync(() -> queue.submit(NEXT))
                        .get()
                        .added()));
        assertEquals(List.of(false), added);
    }

    @Test
    void theCommandNamesTheRunningJobAndTheOutboxGetsAMode() throws Exception {
        final String serial = queue.submit(POLL).id().replace(":k", "");
        final List<NewJob> jobs = new ArrayList<>();
        test.drain("mail", job -> jobs.add(NEXT.toJob("mail", Map.of())));
        assertEquals(
                List.of("XJOBADD", "mail", "k", "AFTER", serial, "AT", "+3600s", "FIELDS"),
                jobs.getFirst().command());
        assertEquals(NewJob.Mode.UNTIL_STARTED, jobs.getFirst().mode());
    }
}
