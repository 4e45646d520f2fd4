package example;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.OutgoingJob;
import java.util.Map;

/** Carries the sender's trace in the field {@code traceparent}, and gives each run a span. */
final class Tracing implements Middleware, TextMapGetter<Job> {
    private final Tracer tracer;
    private final TextMapPropagator propagator;

    Tracing(OpenTelemetry telemetry) {
        tracer = telemetry.getTracer("jobs");
        propagator = telemetry.getPropagators().getTextMapPropagator();
    }

    @Override
    public void send(OutgoingJob job, Runnable next) {
        // Baggage must not replace one of the job's own fields.
        propagator.inject(Context.current(), job.fields(), Map::putIfAbsent);
        next.run();
    }

    @Override
    public void run(Job job, Next next) throws Exception {
        Context sender = propagator.extract(Context.root(), job, this);
        Span span = tracer.spanBuilder(job.type().orElse(job.queue()))
                .setSpanKind(SpanKind.CONSUMER)
                .setParent(sender)
                .startSpan();
        try (Scope scope = sender.with(span).makeCurrent()) {
            next.run();
        } catch (Exception e) {
            span.recordException(e).setStatus(StatusCode.ERROR);
            throw e;
        } finally {
            span.end();
        }
    }

    @Override
    public String get(Job job, String field) {
        return job.optionalText(field).orElse(null);
    }
}
