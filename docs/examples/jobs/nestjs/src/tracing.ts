import {context, propagation, ROOT_CONTEXT, type Span, SpanKind, SpanStatusCode, trace} from '@opentelemetry/api';
import type {Middleware} from 'quorumlog';

const tracer = trace.getTracer('jobs');

async function finish(span: Span, next: () => Promise<void>) {
    try {
        await next();
    } catch (error) {
        span.setStatus({code: SpanStatusCode.ERROR, message: String(error)});
        throw error;
    } finally {
        span.end();
    }
}

export const tracing: Middleware = {
    send(job, next) {
        return tracer.startActiveSpan(`send ${job.queue}`, {kind: SpanKind.PRODUCER}, span => {
            propagation.inject(context.active(), job.fields, {
                set(fields, name, value) {
                    fields[name] ??= value;
                },
            });
            return finish(span, next);
        });
    },
    run(job, next) {
        const carrier = Object.fromEntries(propagation.fields().map(name => [name, job.fields[name]?.toString()]));
        const parent = propagation.extract(ROOT_CONTEXT, carrier);
        const name = `process ${job.type ?? job.queue}`;
        return tracer.startActiveSpan(name, {kind: SpanKind.CONSUMER}, parent, span => finish(span, next));
    },
};
