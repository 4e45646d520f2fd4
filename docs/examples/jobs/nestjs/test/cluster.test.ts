// These tests need the cluster of QUORUMLOG_SERVERS.

import {setTimeout as sleep} from 'node:timers/promises';
import {Test} from '@nestjs/testing';
import {InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor} from '@opentelemetry/sdk-trace-node';
import type {Queue} from 'quorumlog';
import {AppModule} from '../src/app.module';
import {Exports} from '../src/exports';
import {Signups} from '../src/signups';

test('one trace follows a sign-up through both of its jobs', async () => {
    const exporter = new InMemorySpanExporter();
    new NodeTracerProvider({spanProcessors: [new SimpleSpanProcessor(exporter)]}).register();
    const app = await Test.createTestingModule({imports: [AppModule]}).compile();
    await app.init();
    await app.get(Signups).register({account: 'ada', plan: 'paid'});
    while (exporter.getFinishedSpans().length < 4) {
        await sleep(10);
    }
    await app.close();

    const childOf = (id?: string) => exporter.getFinishedSpans().find(span => span.parentSpanContext?.spanId === id);
    const chain = [];
    for (let span = childOf(undefined); span; span = childOf(span.spanContext().spanId)) {
        chain.push(span.name);
    }
    expect(chain).toEqual(['send mail', 'process welcome', 'send mail', 'process invoice']);
}, 60_000);

test('an export can be awaited by its ID', async () => {
    const app = await Test.createTestingModule({imports: [AppModule]}).compile();
    await app.init();
    try {
        const {id} = await app.get(Exports).start('ada');
        const status = await app.get<Queue>('exports').jobById(id).wait();
        expect(status.result()).toContain('ada,Q4,2700');
    } finally {
        await app.close();
    }
}, 60_000);
