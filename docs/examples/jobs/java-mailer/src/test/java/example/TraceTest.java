package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.test.QuorumLogCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TraceTest {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofOne();

    @RegisterExtension
    static final OpenTelemetryExtension recorder = OpenTelemetryExtension.create();

    @Test
    void aJobAndItsFollowUpContinueTheTraceOfTheRequest() throws InterruptedException {
        OpenTelemetry telemetry = recorder.getOpenTelemetry();
        Span request = telemetry.getTracer("web").spanBuilder("request").startSpan();
        QuorumLogClient.Builder connection = QuorumLogClient.builder().servers(cluster.servers());
        try (Jobs jobs = Jobs.connect(connection, Jobs.DEFAULT_TIMEOUT, List.of(new Tracing(telemetry)))) {
            Mailer mailer = new Mailer(jobs);
            try (Scope scope = request.makeCurrent()) {
                mailer.signUp("ada");
            }
            CountDownLatch delivered = new CountDownLatch(2);
            jobs.worker(mailer.mail).start(Mailer.router(text -> delivered.countDown()));
            assertTrue(delivered.await(1, TimeUnit.MINUTES));
        }
        SpanData welcome = recorder.getSpans().get(0);
        SpanData coupon = recorder.getSpans().get(1);
        assertEquals(request.getSpanContext().getTraceId(), coupon.getTraceId());
        assertEquals(welcome.getSpanId(), coupon.getParentSpanId());
    }

    @Test
    void baggageDoesNotReplaceAField() {
        ContextPropagators propagators = ContextPropagators.create(W3CBaggagePropagator.getInstance());
        TestJobs test = new TestJobs(List.of(new Tracing(OpenTelemetry.propagating(propagators))));
        try (Scope scope = Baggage.builder().put("tenant", "ada").build().makeCurrent()) {
            test.jobs().queue("flights").send(Map.of("baggage", "23 kg"));
        }
        assertEquals(Map.of("baggage", "23 kg"), test.recorded("flights").get(0).fields());
    }
}
