'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Job, JobRouter, JobsError, Postpone, Reject, Retry} = require('quorumlog');
const {ProgressReporter} = require('../src/worker/progress-reporter.js');
const {skipping} = require('../test-support/clock.js');
const {fail, retrying} = require('../test-support/retries.js');
const {LOST_REPLY, record, trackedMessage, until} = require('../test-support/scripted-link.js');

const TRACKED = trackedMessage(1, [])[1];

/** @param {import('node:test').TestContext} t */
function reporting(t) {
    const client = retrying(t);
    const {link, newWorker, outcomes} = client;

    /** @param {import('quorumlog').Handler | JobRouter} handler @param {import('quorumlog').WorkerOptions} options */
    async function run(handler, options = {}, fields = ['to', 'ada']) {
        const worker = await newWorker(options).start(handler);
        const earlier = outcomes.length;
        client.deliver(fields);
        await until(() => outcomes.length > earlier);
        assert.equal(worker.state, 'running');
        await worker.close();
    }

    /** @param {import('quorumlog').Handler} handler */
    const runTracked = handler => run(handler, {}, /** @type {string[]} */ (TRACKED));
    const reports = () =>
        link.fullRequests('XNACK|XJOB').map(request => request.replace(/(\n {4}at .*\d\)?)+(?= ATT)/, ''));
    return {...client, run, runTracked, reports};
}

/** @type {[string, unknown, import('quorumlog').WorkerOptions, string][]} */
const ENDINGS = [
    ['an error', new RangeError('boom'), {}, 'FAIL REASON RangeError: boom STACK RangeError ATTEMPTS 5'],
    ['a rejection', new Reject('no'), {}, 'FATAL REASON no STACK Reject ATTEMPTS 5'],
    ['a retry', new Retry(7), {retry: {attempts: 3, delay: 1}}, 'FAIL DELAY 7 REASON retry STACK Retry ATTEMPTS 3'],
    ['a last attempt', 'x', {retry: {attempts: 1, delay: 1}}, "FATAL REASON 'x' STACK String ATTEMPTS 1"],
    ['a capped policy', 'x', {retry: {attempts: 8, delay: 0}}, "FAIL DELAY 0 REASON 'x' STACK String ATTEMPTS 5"],
    ['postponing', new Postpone(7), {}, 'SILENT DELAY 7'],
];
for (const [name, thrown, options, expected] of ENDINGS) {
    test(`the report of ${name}`, async t => {
        const {run, reports} = reporting(t);
        await run(() => Promise.reject(thrown), options);
        assert.deepEqual(reports(), [`XNACK mail workers ${expected} IFOWNER c1 IDS 1 1-0`]);
    });
}

test("a job without a handler reports the queue's attempts, and not the policy's", async t => {
    const {run, reports} = reporting(t);
    await run(new JobRouter(), {retry: {attempts: 2, delay: 1}});
    assert.match(reports()[0], / ATTEMPTS 5 /);
});

test("a refused report stops the worker with the node's error", async t => {
    const {link, newWorker, deliver, reports} = reporting(t);
    const refusal = 'ERR the cluster is at feature level 11, but XNACK needs level 12';
    link.always('XNACK', new JobsError(refusal));
    deliver();
    await assert.rejects(newWorker().run(fail), /needs level 12/);
    assert.equal(reports().length, 1);
});

test('a report keeps its stack through an outage', async t => {
    const {link, run, reports} = reporting(t);
    link.once('XNACK', new JobsError('NOLEADER none'));
    await run(fail);
    assert.match(reports()[1], / STACK /);
});

test('stacks share pipelines of 256 KiB', async t => {
    const {link, newWorker, outcomes} = reporting(t);
    const messages = Array.from({length: 40}, (_, n) => [`${n + 1}-0`, ['to', 'ada']]);
    link.always(
        'XCLAIM',
        messages.map(([id]) => id),
    );
    link.once('XREADGROUP .*BLOCK', [['mail', messages]]);
    const error = Object.assign(new Error(), {stack: `Error${'\n    at f (/app/f.js:1:2)'.repeat(999)}`});
    await newWorker({concurrency: 40}).start(() => Promise.reject(error));
    await until(() => outcomes.length === 40);
    const sizes = link.pipelines.map(pipeline => pipeline.filter(request => request.startsWith('XNACK')).length);
    assert.deepEqual(sizes.filter(Boolean), [31, 9]);
});

test('a success sends no further progress', async t => {
    const {runTracked, reports} = reporting(t);
    await runTracked(job => {
        [1, 2].forEach(value => job.setProgress(value));
    });
    assert.deepEqual(reports(), ['XJOBPROGRESS mail workers c1 1-0 1', 'XJOBDONE mail workers 1-0']);
});

for (const thrown of [new Error('boom'), new Reject('no'), new Postpone(1)]) {
    test(`the newest progress follows the request in flight, and precedes the report of a ${thrown.name}`, async t => {
        const {link, runTracked, reports} = reporting(t);
        let reportsMeanwhile;
        link.always('XJOBPROGRESS', new JobsError('OOM no room'));
        link.once('XJOBPROGRESS', async () => {
            await link.waitForMore('XCLAIM', 1);
            reportsMeanwhile = reports().length;
            return 1;
        });
        await runTracked(job => {
            [1, 2].forEach(value => job.setProgress(value));
            throw thrown;
        });
        assert.equal(reportsMeanwhile, 1);
        assert.match(reports().join(), /^XJOBPROGRESS[^,]* 1,XJOBPROGRESS mail workers c1 1-0 2,XNACK[^,]*$/);
    });
}

test('progress that gets no reply does not keep a failure from being reported, also under a policy', async t => {
    const {link, run, reports} = reporting(t);
    link.once('XJOBPROGRESS', () => new Promise(() => {}));
    /** @type {import('quorumlog').Handler} */
    const handler = job => Promise.resolve(job.setProgress(1)).then(fail);
    await run(handler, {retry: {attempts: 1, delay: 1}}, /** @type {string[]} */ (TRACKED));
    assert.match(reports().join(), /^(XJOBPROGRESS[^,]* 1,){2}XNACK mail workers FATAL[^,]*$/);
});

test('a run keeps its outcome if closing ends while it waits for its progress', async t => {
    const {link, newWorker, deliver, outcomes} = reporting(t);
    const skip = skipping(t, performance);
    const answered = Promise.withResolvers();
    const waits = t.mock.method(ProgressReporter.prototype, 'awaitRequest', () => answered.promise);
    link.once('XJOBPROGRESS', () => answered.promise);
    deliver(/** @type {string[]} */ (TRACKED));
    const worker = await newWorker({timeLimit: 1}).start(async job => {
        await until(() => job.signal.aborted);
        job.setProgress(1);
        throw new Error('boom');
    });
    await until(() => waits.mock.callCount() > 0);
    const closed = worker.close();
    skip(5000);
    await closed;
    answered.resolve(1);
    await until(() => outcomes.length > 0);
    assert.deepEqual(outcomes, ['failed']);
});

test('lastProgress asks for a tracked job through an outage', async t => {
    const {link, run, runTracked} = reporting(t);
    /** @type {unknown[]} */
    const answers = [];
    /** @type {import('quorumlog').Handler} */
    const handler = async job => answers.push(await job.lastProgress().catch(error => error.message));
    await run(handler);
    link.always('XJOBGET mail FULL 1:k', new JobsError('NOGROUP no'));
    link.once('XJOBGET mail FULL 1:k', [[...record('running', 1, []), 'last-progress', '{"row":7}']]);
    link.once('XJOBGET', LOST_REPLY);
    await runTracked(async job => [await handler(job), await handler(job)]);
    assert.deepEqual(answers, [undefined, {row: 7}, undefined]);
});

test("a handler's test can seed a checkpoint", async () => {
    const job = Job.of({});
    assert.equal(await job.lastProgress(), undefined);
    job.setProgress({row: 7});
    assert.deepEqual(await job.lastProgress(), {row: 7});
});

test('a worker without a free slot shows itself in all its queues every ten seconds, until it closes', async t => {
    const {link, jobs, mail, logged} = reporting(t);
    const skip = skipping(t, performance);
    const signs = () => link.requests('XREADGROUP GROUP workers c\\d STREAMS');
    const end = Promise.withResolvers();
    link.always('XREADGROUP GROUP workers c\\d STREAMS', LOST_REPLY);
    link.deliver('1-0');
    const worker = await jobs.worker([mail, jobs.queue('other')], {gracePeriod: 3_600_000}).start(() => end.promise);
    await link.waitFor('XCLAIM');
    assert.deepEqual(signs(), []);
    for (const count of [1, 2]) {
        skip(10_000);
        await until(() => signs().length === count);
    }
    const closed = worker.close();
    skip(10_000);
    await link.waitForMore('XCLAIM', 2);
    end.resolve(null);
    await closed;
    const sign = 'XREADGROUP GROUP workers c1 STREAMS mail other 18446744073709551615-0 18446744073709551615-0';
    assert.deepEqual([signs(), logged], [[sign, sign], []]);
});

test('a worker does not show itself with each read', async t => {
    const {link, newWorker} = reporting(t);
    const skip = skipping(t, performance);
    await newWorker().start(() => {});
    skip(10_000);
    await link.waitForMore('XREADGROUP .*BLOCK', 5);
    assert.equal(link.requests('XREADGROUP GROUP workers c1 STREAMS').length, 1);
});
