// Surrounds the lines of docs/develop/job-applications.md, and prints each span.

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.*;

class Printer implements SpanProcessor {
    public boolean isStartRequired() {
        return false;
    }

    public void onStart(Context parent, ReadWriteSpan span) {}

    public boolean isEndRequired() {
        return true;
    }

    public void onEnd(ReadableSpan span) {
        var data = span.toSpanData();
        System.out.println(String.join(" ", "span", data.getTraceId(), data.getParentSpanId(), data.getSpanId(), data.getName()));
    }
}

OpenTelemetrySdk.builder()
        .setTracerProvider(SdkTracerProvider.builder().addSpanProcessor(new Printer()).build())
        .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
        .buildAndRegisterGlobal();
Jobs jobs = Jobs.connect();

LINES_OF_THE_PAGE

System.out.println("backlog " + backlog);
traced.declare("python").send(WELCOME.job(new Welcome("eve")));
traced.worker(traced.declare("java")).run(router);
