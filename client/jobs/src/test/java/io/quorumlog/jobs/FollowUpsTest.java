package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.delivery;
import static io.quorumlog.jobs.ScriptedLink.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FollowUpsTest extends ScriptedTest {
    private static final Reply FULL = new Reply.Failure("EXECABORT Transaction discarded because of: OOM no room");

    private final AtomicInteger runs = new AtomicInteger();

    private void followUp(final Job job) {
        runs.incrementAndGet();
        job.followUp(job.id().equals("2-0") ? "other" : "mail", FIELDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OOM no room", "TRYAGAIN suspended"})
    void aWaitingJobFreesItsSlotAndRepeatsOnlyItsTransaction(final String refusal) {
        link.always("MULTI", new Reply.Failure(refusal));
        link.deliver("2-0");
        link.deliver("1-0");
        final Worker worker = worker().start(this::followUp);
        link.await("XCLAIM .* 1-0 2-0 ");
        until(() -> worker.problem().orElse("").endsWith(refusal));
        assertEquals(List.of(), outcomes);
        link.always("MULTI .* XADD other", List.of(1, "3-0"));
        until(() -> outcomes.size() == 1);
        link.always("MULTI", List.of(1, "3-0"));
        until(() -> outcomes.size() == 2);
        assertEquals(Optional.empty(), worker.problem());
        worker.close();
        assertEquals(List.of(Outcome.DONE, Outcome.DONE), outcomes);
        assertEquals(2, runs.get());
        assertEquals(List.of(), link.requests("XACK|XNACK"));
    }

    @Test
    void closingGivesAWaitingJobBack() {
        link.always("MULTI", FULL);
        link.deliver("1-0");
        worker().gracePeriod(Duration.ofHours(1)).start(this::followUp);
        link.await("MULTI");
        jobs.close();
        assertEquals(List.of(RELEASED), link.requests("XACK|XNACK"));
        assertEquals(List.of(Outcome.POSTPONED), outcomes);
    }

    @Test
    void aFinalRefusalFailsAWaitingJob() {
        link.always("MULTI", new Reply.Failure("ERR too many"));
        link.once("MULTI", FULL);
        assertTrue(reportsOf(this::followUp).get(2).matches("XNACK mail workers FAIL REASON .*ERR too many.*"));
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "1048576, 64"})
    void tooManyWaitingJobsStopOnlyTheirQueue(final int bytes, final int most) {
        link.always("MULTI", FULL);
        link.always("XCLAIM", IntStream.range(0, 1000).mapToObj(n -> n + "-0").toList());
        link.always("XREADGROUP .* STREAMS mail", (Supplier<Object>)
                () -> delivery("mail", runs.get() + "-0", "x".repeat(bytes)));
        jobs.worker(mail, jobs.queue("other")).start(this::followUp);
        // On a busy machine, all of the jobs together can outlast one wait.
        IntStream.rangeClosed(1, most).forEach(count -> ScriptedLink.until(() -> runs.get() >= count));
        link.await("XREADGROUP .* STREAMS other >$");
        assertEquals(most, runs.get());
    }

    @Test
    void onlyWhatNoNodeAcceptsIsRefused() {
        final Job many = Job.of(FIELDS);
        IntStream.range(0, 19_999).forEach(n -> many.followUp("mail", FIELDS));
        assertThrows(JobsException.class, () -> many.followUp("mail", FIELDS));
        final Job large = Job.of(FIELDS);
        large.followUp("mail", Map.of("a", new byte[(10 << 20) - 100]));
        assertThrows(JobsException.class, () -> large.followUp("mail", FIELDS));
        assertEquals(1, large.followUps().size());
    }
}
