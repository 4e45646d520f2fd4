'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {AsyncLocalStorage} = require('node:async_hooks');
const {setImmediate: pause} = require('node:timers/promises');
const {JobRouter, Jobs, JobsError, JobType, Postpone, Reject, Retry} = require('quorumlog');
const {FIELDS, LOST_REPLY, RELEASED, REPORTS, scripted, until, wait} = require('../test-support/scripted-link.js');

/** @param {unknown} job @param {() => Promise<void>} next */
const swallow = (job, next) => next().catch(() => {});
const SWALLOWING = {send: swallow, run: swallow};
const boom = () => assert.fail('boom');

/** @implements {api.Middleware} */
class Numbering {
    count = 0;

    /** @param {api.OutgoingJob} job @param {() => Promise<void>} next */
    send(job, next) {
        this.count++;
        job.fields.n = this.count;
        return next();
    }
}

test('each job but a recurring one passes once, and sendAll keeps its batches', async t => {
    const {link, mail} = scripted(t, new Numbering());
    link.once('XADD', LOST_REPLY);
    assert.equal(await mail.send(FIELDS), '1-0');
    await mail.sendOnce('id', FIELDS);
    await mail.sendIn(1, FIELDS);
    await mail.schedule('key', 1, FIELDS);
    await mail.repeat('key', {every: 1000}, FIELDS);
    await mail.sendAll([FIELDS, FIELDS]);
    const numbers = link.requests('XADD|MULTI').map(request => String(request.match(/(?<= n )\d/g)));
    assert.deepEqual(numbers, ['1', '1', '2', '3', '4', 'null', '5,6']);
    assert.deepEqual(FIELDS, {to: 'ada'});
});

test('the first middleware is outermost', async t => {
    /** @type {string[]} */
    const steps = [];
    /** @param {string} name @returns {api.Middleware} */
    const layer = name => ({
        async run(job, next) {
            steps.push(name);
            await next();
            steps.push(name);
        },
    });
    const reports = await scripted(t, layer('a'), layer('b')).reportsOf(() => steps.push('handler'));
    assert.deepEqual(steps, ['a', 'b', 'handler', 'b', 'a']);
    assert.match(String(reports), /^XACK/);
});

test('middleware hides neither a failed send nor invalid fields', async t => {
    const {link, mail} = scripted(t, SWALLOWING);
    link.once('XADD', new JobsError('NOPERM no'));
    await assert.rejects(mail.send(FIELDS), {kind: 'forbidden'});
    await assert.rejects(mail.sendAll([FIELDS, {'job-at': 1}]), /reserved/);
    assert.equal(link.requests('XADD|MULTI').length, 1);
});

test('a job is never dropped silently, nor sent after its call has failed', async t => {
    /** @type {(() => Promise<void>)[]} */
    const kept = [];
    const {link, mail, reportsOf} = scripted(t, SWALLOWING, {send: (job, next) => kept.push(next)});
    await assert.rejects(mail.send(FIELDS), /without calling next/);
    await assert.rejects(kept[0](), /after returning/);
    assert.match(String(await reportsOf(job => job.followUp('mail', FIELDS))), /^XNACK.* FAIL .*without calling next/);
    assert.deepEqual(link.requests('XADD'), []);
});

test('closing waits for a send that is still in middleware', async t => {
    const {jobs, link, mail} = scripted(t, {send: (job, next) => pause().then(next)});
    void mail.send(FIELDS);
    await jobs.close();
    assert.equal(link.requests('XADD').length, 1);
});

test("follow-ups keep the handler's context and their order through slow middleware", async t => {
    const context = new AsyncLocalStorage();
    const {reportsOf} = scripted(t, {
        run: (job, next) => context.run(job.id, next),
        async send(job, next) {
            if (job.queue === 'slow') {
                await pause();
            }
            job.fields.parent = context.getStore();
            await next();
        },
    });
    const reports = await reportsOf(job => {
        job.followUp('slow', {});
        assert.throws(() => job.followUp('wrong', {'job-key': 1}), /reserved/);
        job.followUp('fast', {});
    });
    assert.match(String(reports), /^MULTI XACK.*; XADD slow \w+ \* parent 1-0; XADD fast \w+ \* parent 1-0$/);
});

/** @type {[string, api.Middleware['run'], RegExp][]} */
const RUNS = [
    ['omits next', () => {}, /FAIL .*without calling next/],
    ['ignores a handler that ends first', (job, next) => pause(void next()), /FAIL .*without waiting/],
    ['calls next twice', (job, next) => next().catch(next), /FAIL .*twice/],
    ['postpones the job', () => Promise.reject(new Postpone(5)), /SILENT/],
    ['postpones a failed job', (job, next) => next().catch(() => Promise.reject(new Postpone(5))), /SILENT/],
    ["passes on the handler's error", (job, next) => next(), /FAIL .*boom/],
];
for (const [name, run, report] of RUNS) {
    test(`inside middleware that catches errors, another one ${name}`, async t => {
        assert.match(String(await scripted(t, SWALLOWING, {run}).reportsOf(boom)), report);
    });
}

/** @type {[string, api.Handler, RegExp][]} */
const UNFINISHED = [
    ['Postpone', () => Promise.reject(new Postpone(5)), /^XNACK.* SILENT/],
    ['Retry', () => Promise.reject(new Retry(5)), /^XNACK.* FAIL/],
    ['Reject', () => Promise.reject(new Reject('no')), /^XNACK.* FATAL/],
    ['a missing handler', new JobRouter().handle, /FAIL .*no handler/],
    ['an undecodable payload', job => new JobType('welcome').payload(job), /FAIL .*does not fit/],
    ['a payload that json() cannot read', job => job.json(), /FAIL .*no field 'data'/],
    ['a wrapped error of json()', job => Promise.any([pause().then(() => job.json())]), /FAIL .*no field 'data'/],
];
for (const [name, handler, report] of UNFINISHED) {
    test(`${name} keeps its effect inside middleware that catches errors`, async t => {
        assert.match(String(await scripted(t, SWALLOWING).reportsOf(handler)), report);
    });
}

test('an abandoned handler keeps its job and its slot until it ends', async t => {
    const {link, newWorker} = scripted(t, {run: (job, next) => Promise.race([next(), pause()])});
    const end = Promise.withResolvers();
    link.deliver('1-0');
    await newWorker().start(() => end.promise);
    await link.waitForMore('XCLAIM', 2);
    assert.deepEqual(link.requests(REPORTS), []);
    assert.equal(link.requests('XREADGROUP .*BLOCK').length, 1);
    end.resolve(null);
    assert.match(await link.waitFor(REPORTS), /FAIL .*without waiting/);
});

test("catching a canceled handler's error does not acknowledge its job", async t => {
    const {link, newWorker} = scripted(t, SWALLOWING);
    const handler = t.mock.fn(wait);
    link.deliver('1-0');
    const worker = await newWorker().start(handler);
    await until(() => handler.mock.callCount() > 0);
    await worker.close();
    assert.deepEqual(link.requests(REPORTS), [RELEASED]);
});

test('middleware that would do nothing is refused', () => {
    for (const middleware of [[swallow], [{onSend: swallow}], [Numbering], SWALLOWING]) {
        // @ts-expect-error None of them is a list of middleware.
        assert.throws(() => new Jobs({middleware}), /method send, run or both/);
    }
});
