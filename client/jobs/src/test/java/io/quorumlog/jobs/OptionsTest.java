package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.fake.FakeNode;
import io.quorumlog.jobs.internal.values.Fields;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class OptionsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void rulesHaveTheSyntaxOfTheCluster() {
        assertEquals(
                "cron 0 9 * * MON Europe/Berlin",
                Rule.cron("0 9 * * MON", ZoneId.of("Europe/Berlin")).toString());
        assertEquals("every 31622400s", Rule.every(Duration.ofDays(366)).toString());
        assertEquals("every 1s500ms", Rule.every(Duration.ofMillis(1500)).toString());
    }

    @Test
    void timesAreNeverEarlyAndThePastMeansNow() {
        assertEquals("+1s1ms", Fields.time(SECOND.plusNanos(1)));
        assertEquals("+0s", Fields.time(SECOND.negated()));
        assertEquals("0", Fields.time(Instant.MIN));
    }

    @Test
    void queueOptionsAreImmutable() {
        final QueueOptions base = QueueOptions.defaults().attempts(3);
        final QueueOptions all = base.attempts(4)
                .group("g")
                .timeout(SECOND)
                .backoff(Duration.ofSeconds(2))
                .maxInFlight(5)
                .orderBy("user")
                .rate(6, Duration.ofSeconds(7));
        assertEquals(
                "{backoff=2000, group=g, maxdeliver=4, maxpending=5, orderby=user, rate=6, rate-ms=7000, redeliver=1000}",
                all.declaration().values().toString());
        assertEquals(Map.of("maxdeliver", "3"), base.declaration().values());
        assertThrows(IllegalArgumentException.class, () -> base.keepEnded(-1));
    }

    @Test
    void aQueueRefusesWhatTheClusterWouldTakeForNoLimit() {
        final QueueOptions options = QueueOptions.defaults();
        assertRefused(
                () -> options.attempts(0),
                () -> options.timeout(Duration.ofNanos(1)),
                () -> options.backoff(Duration.ZERO),
                () -> options.maxInFlight(0),
                () -> options.rate(0, SECOND),
                () -> options.rate(1, Duration.ZERO));
    }

    @Test
    void misuseIsRefusedBeforeAnythingIsSent() {
        try (FakeNode node = new FakeNode()) {
            final JobQueue mail;
            try (Jobs jobs = Jobs.connect(node.address())) {
                mail = jobs.queue("mail");
                final Worker.Builder worker = jobs.worker(mail);
                assertRefused(
                        () -> jobs.worker(),
                        () -> worker.concurrency(0),
                        () -> worker.concurrency(10_001),
                        () -> worker.timeLimit(Duration.ZERO),
                        () -> worker.gracePeriod(SECOND.negated()),
                        () -> mail.sendAll(List.of(Map.of("to", "ada"), Map.of("to", List.of()))));
                assertEquals(List.of(), mail.sendAll(List.of()));
            }
            assertEquals(
                    "nothing was added: the client is closed",
                    assertThrows(SendException.class, () -> mail.send(Map.of())).getMessage());
            assertEquals(List.of(), node.received());
        }
    }

    private static void assertRefused(final Executable... calls) {
        for (final Executable call : calls) {
            assertThrows(IllegalArgumentException.class, call);
        }
    }
}
