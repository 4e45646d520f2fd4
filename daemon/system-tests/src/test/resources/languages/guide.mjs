// Surrounds the lines of docs/develop/job-applications.md, and prints each span.

import assert from 'node:assert/strict';
import {NodeTracerProvider} from '@opentelemetry/sdk-trace-node';
import {Jobs} from 'quorumlog';

function onEnd(span) {
    const {traceId, spanId} = span.spanContext();
    console.log('span', traceId, span.parentSpanContext?.spanId, spanId, span.name);
}

new NodeTracerProvider({spanProcessors: [{onStart() {}, onEnd}]}).register();
const deliver = to => console.log('to', to);
const jobs = new Jobs();

LINES_OF_THE_PAGE

console.log(`backlog ${backlog}`);
traced.declare('java', {lazy: true});
const relay = new JobRouter().on(WELCOME, (welcome, job) => job.followUp('java', WELCOME.job(welcome)));
await traced.worker(await traced.declare('node')).run(relay);
