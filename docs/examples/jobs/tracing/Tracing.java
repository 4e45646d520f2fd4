import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.*;
import io.opentelemetry.context.*;
import io.opentelemetry.context.propagation.*;
import io.quorumlog.jobs.*;
import java.util.Map;

// Passes the sender's trace on in the field traceparent, and gives each send and each run a span.
class Tracing implements Middleware, TextMapGetter<Job> {
    final Tracer tracer = GlobalOpenTelemetry.getTracer("jobs");
    final TextMapPropagator propagator = GlobalOpenTelemetry.getPropagators().getTextMapPropagator();

    public void send(OutgoingJob job, Runnable next) {
        Span span = tracer.spanBuilder("send " + job.queue()).setSpanKind(SpanKind.PRODUCER).startSpan();
        propagator.inject(Context.current().with(span), job.fields(), Map::putIfAbsent);
        try {
            next.run();
        } catch (RuntimeException e) {
            span.recordException(e).setStatus(StatusCode.ERROR);
            throw e;
        } finally {
            span.end();
        }
    }

    public void run(Job job, Next next) throws Exception {
        Context parent = propagator.extract(Context.root(), job, this);
        Span span = tracer.spanBuilder("process " + job.queue()).setSpanKind(SpanKind.CONSUMER).setParent(parent).startSpan();
        Scope scope = parent.with(span).makeCurrent();
        try (scope) {
            next.run();
        } catch (Exception e) {
            span.recordException(e).setStatus(StatusCode.ERROR);
            throw e;
        } finally {
            span.end();
        }
    }

    public String get(Job job, String name) {
        return job.optionalText(name).orElse(null);
    }
}
