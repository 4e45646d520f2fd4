// Handlers that outlast their time limit, or the closing of their worker.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {execFile} = require('node:child_process');
const {test} = require('node:test');
const {setTimeout: sleep} = require('node:timers/promises');
const {promisify} = require('node:util');
const {JobRouter, JobsError} = require('../src/index.js');
const {Link} = require('../src/connection/link.js');
const {Receiver} = require('../src/worker/receiver.js');
const {skipping} = require('../test-support/clock.js');
const {REPORTS, retrying} = require('../test-support/retries.js');
const {FIELDS, ignoreCancellation, RELEASED, until} = require('../test-support/scripted-link.js');

const TIMEOUT_MS = 600_000;
const REASON = 'REASON the time limit is over: the handler has not stopped IFOWNER c1 IDS 1 1-0';

/**
 * Provides a handler that ignores its signal, and runs until the test ends it.
 * @param {import('node:test').TestContext} t
 */
function deaf(t) {
    const parts = retrying(t);
    const {link, logged} = parts;
    const skip = skipping(t, performance);
    /** @type {PromiseWithResolvers<void>} */
    const end = Promise.withResolvers();
    const handler = t.mock.fn((/** @type {api.Job} */ job) => end.promise.then(() => job));
    link.policy('redeliver', TIMEOUT_MS, 'backoff', 10 * TIMEOUT_MS, 'deadletter', 'mail:dead');

    /** @param {string} text */
    const untilLogged = text => until(() => logged.some(line => line.includes(text)));

    /** Skips time until the renewer has made a further round. */
    async function renew() {
        const renewed = link.waitForMore('XCLAIM', 1);
        skip(1000);
        await renewed;
    }

    async function hang() {
        await until(() => handler.mock.callCount() > 0);
        skip(10_000);
        await untilLogged('ignores its time limit');
        await renew();
        await renew();
    }

    /** @param {api.WorkerOptions} options */
    async function startHung(options = {}) {
        parts.deliver();
        const worker = await parts.newWorker({timeLimit: 1000, ...options}).start(handler);
        await hang();
        return worker;
    }

    /** @param {api.WorkerOptions} options */
    async function closeDuringRun(options = {}) {
        parts.deliver();
        await parts.newWorker(options).start(handler);
        await until(() => handler.mock.callCount() > 0);
        await parts.jobs.close();
        return handler.mock.calls[0].arguments[0];
    }

    return {...parts, skip, end, handler, untilLogged, renew, hang, startHung, closeDuringRun};
}

test('a hung job is renewed, and fails through its policy just before the timeout of its attempt', async t => {
    const {link, outcomes, setAttempt, skip, end, renew, startHung} = deaf(t);
    const delay = t.mock.fn(() => 77);
    setAttempt(2);
    const worker = await startHung({retry: {delay, jitter: 0}});
    skip(1.5 * TIMEOUT_MS);
    await renew();
    await renew();
    assert.deepEqual(link.requests(REPORTS), []);
    skip(0.5 * TIMEOUT_MS - 4500);
    assert.equal(await link.waitFor(REPORTS), `XNACK mail workers FAIL DELAY 77 ${REASON}`);
    assert.match(String(delay.mock.calls[0].arguments), /^2,TimeoutError: the time limit is over/);
    await until(() => outcomes.length > 0);
    assert.equal(worker.state, 'unhealthy');
    end.reject(new Error('late'));
    await worker.close();
    assert.equal(link.requests(REPORTS).length, 1);
    assert.deepEqual(outcomes, ['failed']);
});

test('a success after that failure is acknowledged, without another onResult', async t => {
    const {link, outcomes, skip, end, untilLogged, startHung} = deaf(t);
    await startHung({retry: {attempts: 1, delay: 5}});
    skip(TIMEOUT_MS);
    await until(() => outcomes.length > 0);
    end.resolve();
    await untilLogged('counts as done');
    assert.deepEqual(link.requests(REPORTS), [`XNACK mail workers FATAL ${REASON}`, 'XACK mail workers 1-0']);
    assert.deepEqual(outcomes, ['failed']);
});

test('another delivery of a hung job fails too, without a run or another onResult', async t => {
    const {link, outcomes, deliver, skip, end, handler, renew, startHung} = deaf(t);
    await startHung({concurrency: 2});
    skip(TIMEOUT_MS);
    await until(() => outcomes.length > 0);
    deliver();
    await link.waitForMore('XREADGROUP', 3);
    await renew();
    skip(TIMEOUT_MS);
    await until(() => link.requests(REPORTS).length === 2);
    assert.deepEqual(link.requests(REPORTS), Array(2).fill(`XNACK mail workers FAIL ${REASON}`));
    assert.deepEqual([handler.mock.callCount(), ...outcomes], [1, 'failed']);
    end.resolve();
});

test('a hung call of onDead fails in the same way, and its letter is given up at the tenth delivery', async t => {
    const {link, newWorker, setAttempt, deliverLetter, skip, end, handler, untilLogged} = deaf(t);
    setAttempt(9);
    deliverLetter();
    await newWorker({onDead: new JobRouter().otherwise(handler, {timeLimit: 1})}).start(() => {});
    await until(() => handler.mock.callCount() > 0);
    skip(10_000);
    assert.match(await link.waitFor(REPORTS), /^XNACK mail:dead on-dead:workers FAIL REASON the time limit is over/);
    setAttempt(10);
    deliverLetter();
    await link.waitFor('XACK mail:dead on-dead:workers 1-0');
    await untilLogged('onDead has given up');
    end.resolve();
});

test('failWhenHung fails the hung jobs before run ends', async t => {
    const {link, outcomes, newWorker, deliver, skip, handler} = deaf(t);
    deliver();
    const worker = newWorker({timeLimit: 1000, failWhenHung: true});
    const ended = assert.rejects(worker.run(handler), /hold every slot/);
    await until(() => handler.mock.callCount() > 0);
    skip(10_000);
    await ended;
    assert.deepEqual(link.requests(REPORTS), [`XNACK mail workers FAIL ${REASON}`]);
    assert.deepEqual(outcomes, ['failed']);
});

test('so does any run, whose process is about to exit', async t => {
    const {link, newWorker, deliver, handler, hang} = deaf(t);
    deliver();
    const worker = newWorker({timeLimit: 1000});
    const ended = worker.run(handler);
    await hang();
    await Promise.all([worker.close(), ended]);
    assert.deepEqual(link.requests(REPORTS), [`XNACK mail workers FAIL ${REASON}`]);
});

test('after close, a job is renewed until its handler returns, with its attempt and its follow-ups', async t => {
    const {link, jobs, outcomes, end, renew, closeDuringRun} = deaf(t);
    const closedLinks = new Set();
    t.mock.method(
        Link.prototype,
        'close',
        /** @this {Link} */ function () {
            closedLinks.add(this);
            this.pipeline = () => Promise.reject(new JobsError('the client is closed', {kind: 'closed'}));
        },
    );
    jobs.declare('lazy', {lazy: true});
    const job = await closeDuringRun();
    const reads = link.requests('XREADGROUP').length;
    const closedAtFirst = closedLinks.size;
    await renew();
    assert.equal(await job.attempt(), 1);
    job.followUp('lazy', FIELDS);
    assert.deepEqual(link.requests('XGROUP DELCONSUMER'), []);
    end.resolve();
    await until(() => closedLinks.size === closedAtFirst + 3);
    assert.match(String(link.requests(REPORTS)), /^MULTI XACK mail workers IFOWNER c1 1-0; XADD lazy /);
    assert.deepEqual(outcomes, ['done']);
    assert.equal(link.requests('MULTI XQUEUE DECLARE lazy').length, 1);
    assert.deepEqual(link.requests('XGROUP DELCONSUMER'), ['XGROUP DELCONSUMER mail workers c1']);
    assert.equal(link.requests('XREADGROUP').length, reads);
});

test('the follow-ups of a canceled handler outlast an outage at the end of closing', async t => {
    const {link, outcomes, newWorker, deliver} = deaf(t);
    link.always('MULTI', new JobsError('NOLEADER none'));
    deliver();
    const started = t.mock.fn();
    const worker = await newWorker().start(async job => {
        started();
        await ignoreCancellation(job);
        job.followUp('mail', FIELDS);
    });
    await until(() => started.mock.callCount() > 0);
    await worker.close();
    assert.deepEqual(outcomes, ['unknown']);
    link.always('MULTI', [1, '2-0']);
    await link.waitFor('XGROUP DELCONSUMER');
    assert.deepEqual(outcomes, ['unknown']);
});

test('a repeated close of the client waits for the report of a late handler, but not for the handler', async t => {
    const {link, jobs, outcomes, end, closeDuringRun} = deaf(t);
    const waits = t.mock.method(Receiver.prototype, 'awaitLastReports');
    await closeDuringRun();
    assert.equal(waits.mock.callCount(), 0);
    await jobs.close();
    link.always('XACK', () => sleep(300, 1));
    const closed = jobs.close();
    end.resolve();
    await closed;
    assert.deepEqual(outcomes, ['done']);
});

test('after run, closing the client waits for a late onDead, whose line names the dead job', async t => {
    const {link, jobs, logged, newWorker, deliverLetter, end, handler} = deaf(t);
    deliverLetter();
    const worker = newWorker({onDead: handler});
    const ended = worker.run(() => {});
    await until(() => handler.mock.callCount() > 0);
    await Promise.all([worker.close(), ended]);
    link.always('XACK', () => sleep(50, 1));
    end.resolve();
    await jobs.close();
    assert.match(logged.join('\n'), /the canceled handler of dead job 7-0 of 'mail' has ended/);
});

test('after close, a handler that throws gives its job back', async t => {
    const {link, outcomes, end, closeDuringRun} = deaf(t);
    await closeDuringRun();
    end.reject(new Error('the pool is closed'));
    await link.waitFor('XGROUP DELCONSUMER');
    assert.deepEqual(link.requests(REPORTS), [RELEASED]);
    assert.deepEqual(outcomes, ['postponed']);
});

test('after close, the time limit still applies', async t => {
    const {link, outcomes, skip, end, untilLogged, closeDuringRun} = deaf(t);
    await closeDuringRun({timeLimit: 60_000});
    skip(70_000);
    await untilLogged('ignores its time limit');
    const closed = t.mock.method(Link.prototype, 'close');
    skip(TIMEOUT_MS);
    await until(() => closed.mock.callCount() > 0);
    end.resolve();
    await untilLogged("is no longer this worker's");
    assert.deepEqual(link.requests(REPORTS), [`XNACK mail workers FAIL ${REASON}`]);
    assert.deepEqual(outcomes, ['failed']);
});

test('after close, a lost job ends the renewals, and its result is lost', async t => {
    const {link, outcomes, end, closeDuringRun} = deaf(t);
    await closeDuringRun();
    const closed = t.mock.method(Link.prototype, 'close');
    link.always('XCLAIM', []);
    await until(() => closed.mock.callCount() > 0);
    end.resolve();
    await until(() => outcomes.length > 0);
    assert.deepEqual(outcomes, ['lost']);
    assert.deepEqual(link.requests(REPORTS), []);
});

test('after close, a process waits only briefly, and only for the report of a handler that has ended', async () => {
    const program = require.resolve('../test-support/outlast-closing.js');
    const runs = ['answered', 'silent'].map(mode =>
        promisify(execFile)(process.execPath, [program, mode], {timeout: 50_000}),
    );
    const outputs = (await Promise.all(runs)).map(({stdout}) => stdout);
    assert.deepEqual(outputs, ['canceled\ndone\n', 'canceled\n']);
});
