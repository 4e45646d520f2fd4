package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class TrackedTestJobsTest {
    private static final JobCodec<Integer> NUMBER = JobCodec.of(Object::toString, Integer::valueOf);

    private final TestJobs test = new TestJobs();
    private final JobQueue queue =
            test.jobs().declare("mail", QueueOptions.defaults().tracked());

    @TestFactory
    Stream<DynamicTest> sharedCases() throws IOException {
        return TrackedCases.byName(test.jobs(), this::drain).entrySet().stream()
                .map(each -> DynamicTest.dynamicTest(each.getKey(), each.getValue()));
    }

    private void drain(final JobQueue drained, final JobHandler handler) throws Exception {
        try {
            test.drain(drained.name(), handler);
        } catch (JobFailure rejection) {
            drain(drained, handler);
        }
    }

    @Test
    void aWaitRunsNothingAndNamesDrain() {
        final JobHandle handle = queue.submit(Map.of());
        final WaitTimeoutException error = assertThrows(WaitTimeoutException.class, handle::await);
        assertTrue(error.toString().contains("drain"));
        assertThrows(JobsException.class, error.status().orElseThrow()::fields);
        assertEquals(handle.id(), test.recorded("mail").get(0).job().id());
    }

    @Test
    void codecsConvertThePayloadTheProgressAndTheResult() throws Exception {
        final JobType<Integer> square = JobType.of("square", NUMBER);
        final JobHandle handle = queue.submit(square.job(7));
        test.drain("mail", new JobRouter().on(square, (number, job) -> {
                    job.setProgress(50, NUMBER);
                    assertEquals(Optional.of(50), handle.status().progress(NUMBER));
                    job.setResult(number * number, NUMBER);
                }));
        final JobStatus status = handle.awaitAsync().get();
        assertEquals(List.of(7, 49), List.of(square.payload(status.job()), status.result(NUMBER)));
        assertThrows(IllegalStateException.class, () -> status.job().setResult("late"));
    }

    @Test
    void clearingKeepsOnlyTheTracking() {
        final JobHandle handle = queue.submit(Map.of());
        queue.pause();
        test.clear();
        assertEquals(JobState.UNKNOWN, handle.status().state());
        assertFalse(queue.isPaused());
    }

    @Test
    void onlyAHandlerThatDuplicatesItsOwnJobIsWarned() throws Exception {
        final Submission own = Submission.of(Map.of()).key("own");
        final Submission other = own.key("other").delay(Duration.ofHours(1));
        queue.submitAll(List.of(own, own, other));
        test.drain("mail", job -> {
            queue.submit(other);
            assertFalse(test.jobs().warnings.hasWarnedOfOwnKey.get());
            queue.submit(own);
        });
        assertTrue(test.jobs().warnings.hasWarnedOfOwnKey.get());
    }

    @Test
    void aWaitGetsTheErrorOfAJobWhoseLetterIsNotKept() throws Exception {
        test.jobs().declare("mail", QueueOptions.defaults().keepDead(0).update());
        final JobHandle handle = queue.submit(Submission.of(Map.of()).key("k"));
        assertThrows(JobFailure.class, () -> test.drain("mail", ScriptedTest.throwing(JobFailure.reject("broken"))));
        for (final JobHandle each : List.of(handle, queue.job("k"), queue.job(handle.id()))) {
            TrackedScriptedTest.assertFails(JobNotDoneException.class, "broken", each::await);
        }
        assertEquals(JobState.UNKNOWN, handle.status().state());
    }

    @Test
    void aWorkerWithTooManyQueuesIsRefusedAtOnce() {
        final JobQueue[] queues = new JobQueue[16_385];
        Arrays.setAll(queues, n -> test.jobs().queue("q" + n));
        TrackedScriptedTest.assertFails(
                IllegalArgumentException.class, "has 16385", () -> test.jobs().worker(queues));
        queues[0] = queues[1];
        test.jobs().worker(queues);
    }

    @Test
    void aDuplicateJoinsItsJobEvenIfAPlainOneHasTheKey() {
        final Submission job = Submission.of(Map.of()).key("k");
        queue.submit(job);
        queue.schedule("k", Duration.ofHours(1), Map.of());
        assertFalse(queue.submit(job).added());
        assertThrows(SendException.class, () -> queue.submit(job.replace()));
    }

    @ParameterizedTest
    @CsvSource({"status", "await", "retry"})
    void onlyAPlainJobsIdInPlaceOfAKeyIsWarnedOf(final String call) {
        final Consumer<String> useKey = switch (call) {
            case "status" -> key -> queue.job(key).status();
            case "await" -> key -> assertThrows(JobNotDoneException.class, queue.job(key)::await);
            default -> key -> queue.job(key).retry();
        };
        final String id = queue.submit(Map.of()).id();
        useKey.accept("17:export");
        assertEquals(JobQueue.Cancellation.CANCELED, queue.cancel(id));
        assertFalse(test.jobs().warnings.hasWarnedOfId.get());
        useKey.accept("1798931365842-0");
        assertTrue(test.jobs().warnings.hasWarnedOfId.get());
    }

    @Test
    void theRemedyForARunningJobAlsoCancelsAWaitingOne() throws Exception {
        final JobHandle handle = queue.submit(Map.of());
        test.drain(
                "mail",
                job -> TrackedScriptedTest.assertFails(
                        JobRefusedException.class, "cancel(SCHEDULED, READY, RETRYING, RUNNING)", handle::cancel));
    }
}
