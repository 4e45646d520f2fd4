// Passes the sender's trace on in the field traceparent, and gives each send and each run a span.

import { context, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";

function inSpan(name, kind, parent, action) {
  return trace.getTracer("jobs").startActiveSpan(name, { kind }, parent, async span => {
    try {
      await action();
    } catch (error) {
      span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
      throw error;
    } finally {
      span.end();
    }
  });
}

export const tracing = {
  send(job, next) {
    return inSpan(`send ${job.queue}`, SpanKind.PRODUCER, context.active(), () => {
      propagation.inject(context.active(), job.fields, { set(fields, name, value) { fields[name] ??= value; } });
      return next();
    });
  },
  run(job, next) {
    const carrier = Object.fromEntries(propagation.fields().map(name => [name, job.fields[name]?.toString()]));
    return inSpan(`process ${job.queue}`, SpanKind.CONSUMER, propagation.extract(ROOT_CONTEXT, carrier), next);
  },
};
