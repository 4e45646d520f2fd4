package io.quorumlog.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Jobs;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

class ObservationsIT extends Applications {
    /** Passes the MDC entry "trace" on, as a tracer does. */
    static class Tracer implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(final Observation.Context context) {
            return true;
        }

        @Override
        public void onScopeOpened(final Observation.Context context) {
            if (context instanceof SenderContext<?> sender) {
                sender.getSetter().set(null, "trace", "t1");
            } else if (context instanceof ReceiverContext<?> receiver) {
                MDC.put("trace", traceOf(receiver));
            }
        }

        private static <C> @Nullable String traceOf(final ReceiverContext<C> receiver) {
            return receiver.getGetter().get(Objects.requireNonNull(receiver.getCarrier()), "trace");
        }

        @Override
        public void onScopeClosed(final Observation.Context context) {
            MDC.remove("trace");
        }
    }

    @Import(Tracer.class)
    static class Traced {
        @JobListener(queues = "${q}")
        void run(final boolean fails) {
            events.add("runs in " + MDC.get("trace"));
            throw fails
                    ? new IllegalStateException()
                    : new CompletionException(JobFailure.postpone(Duration.ofDays(1)));
        }

        @EventListener
        void onResult(final JobResult result) {
            events.add(result.outcome() + " in " + MDC.get("trace"));
        }

        /** With this, the registry depends on the client. */
        @Bean
        MeterBinder backlog(final Jobs jobs) {
            return meters -> meters.gauge("backlog", jobs, client ->
                    (double) client.queue("mail").counts().ready());
        }
    }

    @Test
    void aTraceReachesTheListenerAndTheReportOfItsFailure() throws InterruptedException {
        final var context = start(Traced.class);
        send(context, "true");
        context.getBean(Jobs.class).queue(queue).send(Map.of("job-type", "later", "data", false));
        assertEvents("runs in t1", "FAILED in t1", "runs in t1", "POSTPONED in t1");
        final MeterRegistry meters = context.getBean(MeterRegistry.class);
        assertEquals(
                1,
                meters.timer("quorumlog.send", "queue", queue, "type", "later", "error", "none")
                        .count());
        assertEquals(
                1,
                meters.timer("quorumlog.run", "queue", queue, "type", "later", "error", "none")
                        .count());
        assertEquals(
                1,
                meters.timer("quorumlog.run", "queue", queue, "type", "none", "error", "IllegalStateException")
                        .count());
    }

    @Import(Tracer.class)
    static class Answering {
        @JobListener(queues = "${q}")
        void run(final Job job) {
            job.setResult(job.id() + " ran in " + MDC.get("trace"));
        }
    }

    @Test
    void aTrackedJobCarriesItsTraceAndReturnsItsResult() throws InterruptedException {
        final var context = start(Answering.class, "quorumlog.queues.${q}.tracked=true");
        final JobHandle handle = context.getBean(Jobs.class).queue(queue).submit(Map.of("job-type", "export"));
        assertEquals(handle.id() + " ran in t1", handle.await().result());
        final MeterRegistry meters = context.getBean(MeterRegistry.class);
        assertEquals(
                1, meters.get("quorumlog.send").tag("type", "export").timer().count());
        assertEquals(
                1, meters.get("quorumlog.run").tag("type", "export").timer().count());
    }

    static class Careless extends ConfigurationIT.OwnClient {
        @JobListener(queues = "${q}")
        void run() {
            events.add("user " + MDC.get("user"));
            MDC.put("user", "ada");
        }
    }

    @Test
    void noMdcLeaksEvenWithAClientThatHasNoMiddleware() throws InterruptedException {
        final var context = start(Careless.class);
        for (int i = 0; i < 10; i++) {
            send(context, "1");
            assertEvents("user null");
        }
    }

    /** Adds fields as a tracer with remote baggage does. */
    static class Baggage implements ObservationHandler<SenderContext<?>> {
        @Override
        public boolean supportsContext(final Observation.Context context) {
            return context instanceof SenderContext<?>;
        }

        @Override
        public void onStart(final SenderContext<?> sender) {
            sender.getSetter().set(null, "traceparent", "current");
            sender.getSetter().set(null, "tenant", "baggage");
        }

        @JobListener(queues = "${q}")
        void run(final Job job) {
            events.add(job.text("tenant") + " " + job.text("traceparent"));
            job.optionalText("next").ifPresent(next -> job.followUp(job.queue(), Map.of("tenant", next)));
        }
    }

    @Test
    void baggageReplacesNoFieldButTheTraceReplacesACopiedOne() throws InterruptedException {
        final var target = start(Baggage.class).getBean(Jobs.class).queue(queue);
        target.send(Map.of("traceparent", "copied"));
        target.send(Map.of("tenant", "ada", "next", "bob"));
        assertEvents("baggage current", "ada current", "bob current");
    }
}
