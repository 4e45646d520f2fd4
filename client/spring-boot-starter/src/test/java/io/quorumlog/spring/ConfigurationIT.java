package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

class ConfigurationIT extends Applications {
    private static final String OPTION = "quorumlog.queues.${q}.";

    static class Listener {
        @JobListener(queues = "${q}")
        void run(final int number) {
            events.add("" + number);
        }
    }

    @Test
    void propertiesDeclareAQueue() {
        final var context = start(
                Automatic.class,
                Stream.of(
                                "group=g",
                                "timeout=7s",
                                "backoff=8s",
                                "attempts=3",
                                "max-in-flight=4",
                                "order-by=user",
                                "keep-ended=50",
                                "tracked=true",
                                "keep-results=90",
                                "rate=6",
                                "rate-span=9s")
                        .map(OPTION::concat)
                        .toArray(String[]::new));
        assertHas(
                command("XINFO", "CONFIG", queue, "g"),
                "redeliver 7000",
                "backoff 8000",
                "maxdeliver 3",
                "maxpending 4",
                "orderby user");
        assertHas(command("XINFO", "CONFIG", queue), "trimacked 50", "jobs-group g", "jobs-maxage 90000");
        assertHas(command("XINFO", "WAITING", queue, "g", "FULL"), "rate 6", "rate-ms 9000");
        assertFalse(context.getBean(QuorumLogProperties.class).toString().contains("secret"));
    }

    static class Sender {
        Sender(final Jobs jobs, @Value("${q}") final String name) {
            jobs.declare(name);
        }
    }

    @Test
    void thePropertiesApplyAlthoughAConstructorDeclaresTheQueue() {
        start(Sender.class, OPTION + "order-by=user");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "orderby user");
    }

    static class Persistent {
        @JobListener(queues = "${q}", type = "a", retry = @JobRetry(attempts = "#{4 + 4}", delay = "1s"))
        void often() {}

        @JobListener(queues = "${q}", retry = @JobRetry(attempts = "2", delay = "1s"))
        void twice() {}

        @JobListener(queues = "${q}-other", retry = @JobRetry(attempts = "2", delay = "1s"))
        void other() {}
    }

    static class EarlySender {
        EarlySender(final Jobs jobs, @Value("${q}") final String name) {
            jobs.declare(name);
        }

        @JobListener(queues = "${q}", retry = @JobRetry(attempts = "${attempts:8}", delay = "1s"))
        void often() {}
    }

    @Test
    void aNewQueueHasRoomForItsListenersAttempts() {
        start(Persistent.class, "quorumlog.workers-enabled=false");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 8");
        assertHas(command("XINFO", "CONFIG", queue + "-other", "workers"), "maxdeliver 5");
    }

    @Test
    void aQueueThatAConstructorDeclaresHasThatRoomToo() {
        start(EarlySender.class);
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 8");
    }

    @Test
    void aPropertyLimitsTheAttemptsUntilAListenerStartsWithoutItOrAnUpdateChangesThem() {
        start(EarlySender.class, OPTION + "attempts=3");
        start(EarlySender.class, OPTION + "keep-dead=7", OPTION + "update=true", "quorumlog.workers-enabled=false");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 3");
        assertHas(command("XINFO", "CONFIG", queue + ":dead"), "keeplast 7");
        start(EarlySender.class);
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 8");
        start(Automatic.class, OPTION + "attempts=9", OPTION + "update=true");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 9");
    }

    @Test
    void durationsWithoutAUnitAreSeconds() {
        final var context = start(Automatic.class, OPTION + "timeout=45", "quorumlog.grace-period=25");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "redeliver 45000");
        assertEquals(
                Duration.ofSeconds(25),
                context.getBean(QuorumLogProperties.class).gracePeriod());
    }

    @ParameterizedTest
    @CsvSource({
        "queues.a.attempts=0,attempts must be positive",
        "queues.a.atempts=3,atempts",
        "queues.mail.bulk.rate=3,mail.bulk",
        "recurring.a.every=1s,recurring.a needs a queue",
        "tls-ca=-----BEGIN PRIVATE KEY----- secret,tls-ca=(hidden",
        "tls-cert=a.pem,key is missing",
        "tls-key=a.pem,cert is missing"
    })
    void aWrongPropertyFailsAtStartup(final String property, final String expected) {
        assertStartFails(expected, Automatic.class, "quorumlog." + property);
    }

    @Test
    void recurringJobsRunAndAreRegisteredOnce() throws InterruptedException {
        final String[] properties = Stream.of(
                        "tick.queue=${q}",
                        "tick.every=1s",
                        "tick.fields.data=7",
                        "night.queue=nightly",
                        "night.cron=0 3 * * *",
                        "night.zone=Asia/Tokyo")
                .map("quorumlog.recurring."::concat)
                .toArray(String[]::new);
        start(Automatic.class, properties);
        final Jobs jobs = start(Listener.class, properties).getBean(Jobs.class);
        assertEvents("7", "7");
        // A listing misses a rule that a round replaces meanwhile.
        await().untilAsserted(() -> assertEquals(
                List.of("cron 0 3 * * * Asia/Tokyo"),
                jobs.queue("nightly").scheduled(9).stream()
                        .map(job -> job.rule().orElseThrow())
                        .toList()));
    }

    @Test
    void overlapAndStrictOrderAreProperties() {
        start(
                Automatic.class,
                OPTION + "max-in-flight=1",
                OPTION + "strict-order=false",
                "quorumlog.recurring.tick.queue=${q}",
                "quorumlog.recurring.tick.every=3600",
                "quorumlog.recurring.tick.overlap=skip-if-unfinished");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "unordered");
        assertHas(command("XRANGE", queue + ":scheduled", "-", "+"), "every 3600s skip-if-unfinished");
    }

    static class OwnClient {
        @Bean
        Jobs own() {
            return Jobs.connect(
                    QuorumLogClient.builder()
                            .servers(cluster.servers())
                            .tlsCa(cluster.certificate())
                            .user("app", "secret"),
                    Jobs.DEFAULT_TIMEOUT);
        }
    }

    @Test
    void anApplicationCanReplaceTheClientAndTurnOffTheHealthIndicator() {
        final var context = start(OwnClient.class, OPTION + "attempts=2", "management.health.quorumlog.enabled=false");
        send(context, "1");
        assertSame(context.getBean("own"), context.getBean(Jobs.class));
        assertFalse(context.containsBean("quorumlogHealthIndicator"));
    }

    @Test
    void healthIsDownDuringAnOutageAndAfterAWorkerHasFailed() throws InterruptedException {
        final var context = start(Listener.class, "quorumlog.send-timeout=5s");
        final HealthIndicator indicator = context.getBean("quorumlogHealthIndicator", HealthIndicator.class);
        assertHas(String.valueOf(indicator.health()), "UP", queue, "RUNNING");
        cluster.killLeader();
        assertHas(String.valueOf(indicator.health()), "DOWN");
        cluster.start();
        send(context, "1");
        assertEvents("1");
        await().untilAsserted(() -> assertHas(String.valueOf(indicator.health()), "UP", "RUNNING"));
        command("DEL", queue);
        await().untilAsserted(() -> assertHas(String.valueOf(indicator.health()), "DOWN", "FAILED"));
    }

    @Test
    void aTimerCountsTheRunsByQueueAndOutcome() {
        final var context = start(Listener.class);
        List.of("1", "not JSON", "2").forEach(data -> send(context, data));
        final MeterRegistry meters = context.getBean(MeterRegistry.class);
        await().untilAsserted(() -> assertEquals(
                List.of(2L, 1L),
                Stream.of("done", "failed")
                        .map(outcome -> meters.timer("quorumlog.jobs", "queue", queue, "outcome", outcome)
                                .count())
                        .toList()));
    }

    @Test
    void theStartDeclaresEachOfManyQueues() {
        final String[] properties = new String[11];
        for (int i = 0; i < properties.length; i++) {
            properties[i] = "quorumlog.queues.${q}-" + i + ".attempts=3";
        }
        start(Automatic.class, properties);
        for (int i = 0; i < properties.length; i++) {
            assertHas(command("XINFO", "CONFIG", queue + "-" + i, "workers"), "maxdeliver 3");
        }
    }
}
