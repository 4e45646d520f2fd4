package io.quorumlog.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.RecordedAttempt;
import io.quorumlog.jobs.TestJobs;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Retry policies and listeners for dead jobs. */
final class RetriesIT extends Applications {
    record Upload(String name) {}

    static class Importer {
        @JobListener(
                queues = "${q},${q}-bulk",
                type = "import",
                timeLimit = "1m",
                retry =
                        @JobRetry(
                                attempts = "4",
                                delay = "${delay:10ms}",
                                maxDelay = "30ms",
                                jitter = "${jitter:0}",
                                rejectOn = FileNotFoundException.class))
        void load(final Upload file, final Job job) throws IOException {
            throw file.name().equals("gone")
                    ? new FileNotFoundException()
                    : new IOException("last=" + job.isLastAttempt());
        }

        @JobListener(queues = "${q},${q}-bulk")
        void other() throws IOException {
            throw new IOException();
        }

        @DeadJobListener(queues = "${dead:${q}-bulk,${q}}", type = "import", timeLimit = "${limit:}")
        void markFailed(final Upload file, final Death death) {
            events.add(
                    file.name() + " " + death.attempts() + " " + death.reason().orElse("crash"));
        }
    }

    @AutoConfigureTestJobs
    static class RecordedImporter extends Importer {}

    static class Confused {
        @JobListener(queues = "${q}")
        void load(final Death death) {}
    }

    private static Map<String, String> upload(final String name) {
        return Map.of("job-type", "import", "data", "{\"name\": \"" + name + "\"}");
    }

    @Test
    void aJobIsRetriedByItsListenersPolicyAndThenReachesTheListenerForDeadJobs() throws InterruptedException {
        final ConfigurableApplicationContext context = start(Importer.class);
        final JobQueue files = context.getBean(Jobs.class).queue(queue);
        files.sendAll(List.of(upload("gone"), upload("odd")));
        assertEvents("gone 1 java.io.FileNotFoundException", "odd 4 java.io.IOException: last=true");
        assertEquals(2, files.counts().dead());
        final MeterRegistry meters = context.getBean(MeterRegistry.class);
        assertEquals(
                5,
                meters.get("quorumlog.run").timers().stream()
                        .mapToLong(timer -> timer.count())
                        .sum());
        assertEquals(1, meters.get("quorumlog.dead").timers().size());
    }

    @Test
    void theTestClientShowsEachListenersOwnOptions() throws Exception {
        final ConfigurableApplicationContext context = start(RecordedImporter.class);
        final TestJobs test = context.getBean(TestJobs.class);
        test.jobs().queue(queue).sendAll(List.of(upload("odd"), Map.of()));
        final List<RecordedAttempt> attempts = test.runWorker(queue);
        assertEquals(
                List.of(10L, 20L, 30L, 30_000L, 60_000L, 120_000L, 240_000L),
                attempts.stream()
                        .flatMap(attempt -> attempt.delay().stream())
                        .map(Duration::toMillis)
                        .toList());
        assertEquals(Optional.of(Duration.ofMinutes(1)), attempts.get(3).timeLimit());
        assertEquals(Optional.empty(), attempts.get(4).timeLimit());
        context.getBean(JobListeners.class)
                .handle(Job.dead(upload("big"), new Death(queue, "1-0", 5, Optional.empty())));
        assertEquals(List.of("odd 4 java.io.IOException: last=true", "big 5 crash"), List.copyOf(events));
    }

    @ParameterizedTest
    @CsvSource({
        "delay=,delay is required",
        "delay=5,delay needs a unit",
        "jitter=25,jitter must be",
        "limit=0s,must be positive",
        "dead=elsewhere,no @JobListener has the queue 'elsewhere'",
        "dead=${q},must name all of them"
    })
    void aMistakenOptionFailsTheStart(final String property, final String expected) {
        assertStartFails(expected, Importer.class, property);
    }

    @Test
    void anOrdinaryListenerCannotTakeADeath() {
        assertStartFails("only a @DeadJobListener", Confused.class);
    }
}
