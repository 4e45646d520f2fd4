// These tests need no cluster.

import {Test, type TestingModule} from '@nestjs/testing';
import {defaultTextMapSetter, propagation} from '@opentelemetry/api';
import {Jobs, SendError, TestJobs} from 'quorumlog';
import {AppModule} from '../src/app.module';
import {WELCOME} from '../src/job-types';
import {Mailer, MailWorker} from '../src/mail-worker';
import {Signups, TRIAL_MS} from '../src/signups';
import {tracing} from '../src/tracing';

const deliver = jest.fn();
let jobs: TestJobs;
let app: TestingModule;

const drain = () => jobs.drain('mail', app.get(MailWorker).router);

beforeEach(async () => {
    jest.useFakeTimers();
    deliver.mockClear();
    jobs = new TestJobs({middleware: [tracing]});
    const builder = Test.createTestingModule({imports: [AppModule]});
    builder.overrideProvider(Jobs).useValue(jobs);
    builder.overrideProvider(Mailer).useValue({deliver});
    app = await builder.compile();
    await app.init();
});

afterEach(() => app.close());

test('a paying account gets a welcome, and then an invoice', async () => {
    await app.get(Signups).register({account: 'ada', plan: 'paid'});
    expect(jobs.recorded('mail')).toMatchObject([{fields: WELCOME.job({account: 'ada', plan: 'paid'})}]);
    await drain();
    expect(deliver.mock.calls).toEqual([
        ['ada', 'Welcome'],
        ['ada', 'Please pay 900 cents'],
    ]);
});

test('only an account that stays is reminded, at the end of its trial', async () => {
    await app.get(Signups).register({account: 'ada', plan: 'trial'});
    await app.get(Signups).register({account: 'bob', plan: 'trial'});
    await app.get(Signups).leave('bob');
    expect(await drain()).toBe(2);
    jest.advanceTimersByTime(TRIAL_MS);
    expect(await drain()).toBe(1);
    expect(deliver).toHaveBeenLastCalledWith('ada', 'Your trial has ended');
});

test('a sign-up fails during an outage', async () => {
    jobs.failNextSend('unavailable');
    await expect(app.get(Signups).register({account: 'ada', plan: 'trial'})).rejects.toThrow(SendError);
    expect(jobs.recorded('mail')).toEqual([]);
});

test('tracing keeps the fields of a job', async () => {
    jest.spyOn(propagation, 'inject').mockImplementationOnce((_, carrier, setter = defaultTextMapSetter) => {
        setter.set(carrier, 'tenant', 'from the trace');
        setter.set(carrier, 'traceparent', 'parent');
    });
    await jobs.queue('mail').send({tenant: 'acme'});
    expect(jobs.recorded('mail')).toMatchObject([{fields: {tenant: 'acme', traceparent: 'parent'}}]);
});
