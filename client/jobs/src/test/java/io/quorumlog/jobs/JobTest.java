package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an application can test without a cluster. */
class JobTest {
    private static final JobHandler WELCOME = job -> {
        if (job.attempt() > 2) {
            throw JobFailure.reject("no mailbox");
        }
        job.followUp("audit", Map.of("to", job.text("to")));
        job.followUpIn("tips", Duration.ofDays(1), Map.of("to", job.text("to")));
    };

    @Test
    void aHandlerRunsWithoutACluster() throws Exception {
        final Job job = Job.of(Map.of("to", "ada"));
        WELCOME.handle(job);
        assertEquals(
                List.of("audit ada", "tips ada"),
                job.followUps().stream()
                        .map(next -> next.queue() + " " + next.text("to"))
                        .toList());
        assertEquals(1, job.attempt());
        assertFalse(job.isCanceled() || job.key().isPresent() || job.dueAt().isPresent());
        assertEquals(
                Outcome.REJECTED,
                assertThrows(JobFailure.class, () -> WELCOME.handle(Job.of(Map.of(), 3)))
                        .outcome());
    }

    @Test
    void aFailureTellsWhatTheHandlerHasChosen() {
        final Duration minute = Duration.ofMinutes(1);
        assertEquals(
                List.of("FAILED PT1M busy", "POSTPONED PT1M postponed", "REJECTED PT0S spam"),
                Stream.of(JobFailure.retryIn(minute, "busy"), JobFailure.postpone(minute), JobFailure.reject("spam"))
                        .map(failure -> failure.outcome() + " " + failure.delay() + " " + failure.getMessage())
                        .toList());
    }

    @Test
    void textNumbersAndBooleansBecomeText() {
        final Job job = Job.of(Map.of("a", "é", "b", -7L, "c", 1.5, "d", true));
        assertEquals(
                List.of("é", "-7", "1.5", "true"),
                Stream.of("a", "b", "c", "d").map(job::text).toList());
        assertArrayEquals("é".getBytes(UTF_8), job.bytes("a"));
    }

    @Test
    void nobodyCanChangeTheBytesOfTheNextAttempt() {
        final byte[] given = {-1, 0, 1};
        final Job job = Job.of(Map.of("file", given));
        given[0] = 9;
        job.bytes("file")[1] = 9;
        job.fields().values().forEach(value -> value[2] = 9);
        assertArrayEquals(new byte[] {-1, 0, 1}, job.bytes("file"));
    }

    @Test
    void otherValuesAndReservedNamesAreRefused() {
        for (final Map<String, ?> fields : List.<Map<String, ?>>of(
                Map.of("cc", List.of()),
                Collections.singletonMap("cc", null),
                Map.of("job-at", 1),
                Map.of("job-key", "k"))) {
            final String error = assertThrows(IllegalArgumentException.class, () -> Job.of(fields))
                    .toString();
            assertTrue(fields.keySet().stream().allMatch(error::contains), error);
        }
    }

    @Test
    void theKeyAndTheDueTimeAreNoFields() {
        final Job job = new RunState(
                        "mail",
                        "1-0",
                        Map.of("job-at", "1800000000000".getBytes(UTF_8), "job-key", "k".getBytes(UTF_8)),
                        () -> 1)
                .job;
        assertEquals(Optional.of("k"), job.key());
        assertEquals(Optional.of(Instant.ofEpochSecond(1_800_000_000)), job.dueAt());
        assertEquals(Map.of(), job.fields());
        assertThrows(NoSuchElementException.class, () -> job.text("job-key"));
        assertEquals(
                "job 1-0 of 'mail' has no field 'to'",
                assertThrows(NoSuchElementException.class, () -> job.text("to")).getMessage());
    }

    @Test
    void aFollowUpAfterTheHandlerIsRefusedRatherThanLost() {
        final Job job = Job.of(Map.of());
        RunState.of(job).hasEnded = true;
        assertThrows(IllegalStateException.class, () -> job.followUp("mail", Map.of()));
    }
}
