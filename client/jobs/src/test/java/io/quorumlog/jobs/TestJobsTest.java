package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TestJobsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestJobs test = new TestJobs();
    private final JobQueue mail = test.jobs().declare("mail");

    private static Map<String, String> to(final String name) {
        return Map.of("to", name);
    }

    private List<String> recipients() {
        return test.recorded("mail").stream().map(job -> job.fields().get("to")).toList();
    }

    @Test
    void recordsTimesKeysAndRules() {
        final Instant time = Instant.now().plus(HOUR);
        mail.repeat("digest", Rule.every(HOUR), to("staff"));
        mail.schedule("reminder", time, to("bob"));
        mail.send(to("ada"));
        final List<RecordedJob> recorded = test.recorded("mail");
        assertEquals(Optional.of("every 3600s"), recorded.get(0).rule());
        assertEquals(Optional.of(time), recorded.get(1).dueAt());
        assertEquals(Optional.empty(), recorded.get(2).dueAt());
        assertEquals(Optional.of("reminder"), mail.scheduled(1).get(0).job().key());
        assertEquals(new JobCounts(2, 1, 0, 0, 0), mail.counts());
    }

    @Test
    void aKeyReplacesAndCancelsOnlyAWaitingJobOfItsQueue() {
        mail.schedule("key", Instant.EPOCH, to("due"));
        mail.schedule("key", HOUR, to("replaced"));
        mail.schedule("key", HOUR, to("waiting"));
        assertEquals(Cancellation.NOT_FOUND, test.jobs().queue("other").cancel("key"));
        assertEquals(List.of("due", "waiting"), recipients());
        assertEquals(Cancellation.CANCELED, mail.cancel("key"));
        assertEquals(List.of("due"), recipients());
    }

    @Test
    void recurringAndOneTimeJobsDoNotReplaceEachOther() throws Exception {
        final Rule hourly = Rule.every(HOUR);
        mail.schedule("key", HOUR, to("once"));
        assertThrows(SendException.class, () -> mail.repeat("key", hourly, to("refused")));
        test.drain("mail", Instant.MAX, job -> {});
        mail.repeat("key", hourly, to("recurring"));
        assertThrows(SendException.class, () -> mail.schedule("key", HOUR, to("refused")));
        assertEquals(List.of("recurring"), recipients());
    }

    @Test
    void sendOnceRemembersAnIdUntilItIsCleared() {
        assertEquals(mail.sendOnce("id", to("ada")), mail.sendOnce("id", to("bob")));
        assertEquals(List.of("ada"), recipients());
        test.failNextSend(JobsException.Kind.FULL);
        test.clear();
        mail.sendOnce("id", to("eve"));
        assertEquals(List.of("eve"), recipients());
    }

    @Test
    void aFailedOrInvalidSendRecordsNothing() {
        test.failNextSend(JobsException.Kind.FULL);
        assertThrows(IllegalArgumentException.class, () -> mail.send(Map.of("to", List.of())));
        final SendException error = assertThrows(SendException.class, () -> mail.send(to("ada")));
        assertEquals(JobsException.Kind.FULL, error.kind());
        mail.send(to("bob"));
        assertEquals(List.of("bob"), recipients());
    }

    @Test
    void drainingRunsWhatIsDueAndCountsDelaysFromTheTimeOfTheJob() throws Exception {
        final JobHandler hourly = job -> job.followUpIn("mail", HOUR, job.fields());
        mail.repeat("digest", Rule.every(HOUR), to("staff"));
        mail.send(to("ada"));
        assertEquals(1, test.drain("mail", hourly));
        assertEquals(3, test.drain("mail", Instant.now().plus(Duration.ofMinutes(210)), hourly));
        assertEquals(1, test.drain("mail", Instant.MAX, job -> {}));
        assertEquals(List.of("staff"), recipients());
    }

    @Test
    void drainingStopsAtAnErrorAndDropsItsFollowUps() {
        mail.sendAll(List.of(to("ada"), to("bob")));
        final JobHandler failing = job -> {
            job.followUp("mail", to("never"));
            throw new IOException();
        };
        assertThrows(IOException.class, () -> test.drain("mail", failing));
        assertEquals(List.of("bob"), recipients());
    }

    @Test
    void anEndlessChainIsAnError() {
        mail.send(to("ada"));
        assertThrows(IllegalStateException.class, () -> test.drain("mail", job -> job.followUp("mail", Map.of())));
    }

    @Test
    void aWorkerRunsNothingAndClosesWithItsClient() {
        mail.send(to("ada"));
        final Worker worker = test.jobs().worker(mail).start(job -> {});
        assertEquals(Worker.State.RUNNING, worker.state());
        test.jobs().close();
        assertEquals(Worker.State.STOPPED, worker.state());
        assertThrows(SendException.class, () -> mail.send(to("bob")));
        assertEquals(List.of("ada"), recipients());
    }
}
