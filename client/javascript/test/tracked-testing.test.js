'use strict';

const assert = require('node:assert/strict');
const {AsyncLocalStorage} = require('node:async_hooks');
const {test} = require('node:test');
const {inspect} = require('node:util');
const {Job, JobType, Reject, TestJobs} = require('quorumlog');
const {allCases, collect, TrackedCase} = require('../test-support/tracked-cases.js');

/** @param {TestJobs} jobs @param {import('quorumlog').Queue} queue @param {import('quorumlog').Handler} handler */
async function drainAll(jobs, queue, handler) {
    try {
        await jobs.drain(queue, handler);
    } catch (error) {
        if (!(error instanceof Reject)) {
            throw error;
        }
        await drainAll(jobs, queue, handler);
    }
}

/** @param {import('quorumlog').Middleware[]} middleware */
function tracked(...middleware) {
    const jobs = new TestJobs({middleware});
    return {jobs, mail: jobs.declare('mail', {lazy: true, tracked: true})};
}

for (const [heading, ...steps] of allCases()) {
    test(heading, async () => {
        const jobs = new TestJobs();
        await new TrackedCase(jobs, (queue, handler) => drainAll(jobs, queue, handler)).run(steps);
    });
}

test('the retry of a handler adds no second successor, and the test itself none', async () => {
    const {jobs, mail} = tracked();
    const submitNext = async () => (await mail.submit({}, {key: 'k', delay: 3_600_000})).added;
    const submitOutside = AsyncLocalStorage.bind(submitNext);
    /** @type {boolean[]} */
    const added = [];
    await mail.submit({}, {key: 'k'});
    await jobs.worker(mail).start(async job => {
        added.push(await submitOutside(), await submitNext());
        assert.equal(await job.attempt(), 2);
    });
    await jobs.runWorker(mail);
    assert.deepEqual(added, [false, true, false, false]);
});

test('a wait gets the error of a job whose letter is not kept', async () => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {tracked: true, keepDead: 0});
    const handle = await mail.submit({}, {key: 'k'});
    await drainAll(jobs, mail, () => Promise.reject(new Reject('broken')));
    for (const each of [handle, mail.job('k'), mail.job(handle.id)]) {
        await assert.rejects(each.wait(), {name: 'JobNotDone', message: /broken/});
    }
    assert.equal((await handle.status()).state, 'unknown');
});

test('a worker with too many queues is refused at once', () => {
    const jobs = new TestJobs();
    const queues = Array.from({length: 16_385}, (_, n) => jobs.queue(`q${n}`));
    assert.throws(() => jobs.worker(queues), /has 16385/);
    jobs.worker(queues.with(0, queues[1]));
});

test('under fake timers, a wait ends with a drain, or else names that call', async t => {
    t.mock.timers.enable({apis: ['Date', 'setTimeout', 'setImmediate']});
    const {jobs, mail} = tracked();
    const handle = await mail.submit({});
    await assert.rejects(handle.wait(), {name: 'WaitTimeout', kind: 'other', message: /drain/});
    const [status] = await Promise.all([handle.wait(), jobs.drain(mail, job => job.setResult(null))]);
    assert.equal(status.result(), null);
});

test('clearing and closing end waits, and only tracking survives clearing', async () => {
    const {jobs, mail} = tracked();
    await mail.pause();
    const cleared = (await mail.submit({}, {key: 'k'})).wait();
    jobs.clear();
    await assert.rejects(cleared, {name: 'JobNotDone', message: /unknown/});
    assert.equal(await mail.isPaused(), false);
    const handle = await mail.submit({}, {key: 'k'});
    assert.equal(jobs.recorded(mail)[0].job.id, handle.id);
    await Promise.all([assert.rejects(handle.wait(), {kind: 'closed'}), jobs.close()]);
});

test('submissions have types, pass the middleware, and can fail', async () => {
    const {jobs, mail} = tracked({
        send(job, next) {
            job.fields.trace = 't';
            return next();
        },
    });
    const type = new JobType('mail');
    jobs.failNextSend();
    await assert.rejects(mail.submit(type.job(1)), {name: 'SendError'});
    await mail.submit(type.job(2));
    await mail.submitAll([{fields: type.job(3)}]);
    const listed = await collect(mail.listJobs());
    assert.equal(listed.map(({job}) => type.payload(job) + job.text('trace')).join(), '2t,3t');
    assert.throws(() => listed[0].job.setResult(1), /has ended/);
});

test('listings and bulk actions cover several pages', async () => {
    const {mail} = tracked();
    const keys = Array.from({length: 250}, (_, n) => String(n));
    await mail.submitAll(keys.map(key => ({fields: {}, key})));
    const listed = await collect(mail.listJobs('ready', {newestFirst: true}));
    assert.deepEqual(listed.map(status => status.key).reverse(), keys);
    assert.equal((await mail.cancelAll('ready')).changed, 250);
});

test("as in a cluster, a dead job keeps its time, and a done or canceled one doesn't", async () => {
    const {jobs, mail} = tracked();
    const at = new Date(Date.now() - 1000);
    const handles = await mail.submitAll(['done', 'canceled', 'dead'].map(key => ({fields: {}, key, at})));
    await handles[1].cancel();
    await drainAll(jobs, mail, job => (job.key === 'dead' ? Promise.reject(new Reject()) : undefined));
    const statuses = await Promise.all(handles.map(handle => handle.status()));
    assert.deepEqual(
        statuses.map(({state, job}) => [state, job.key, job.dueAt]),
        [
            ['done', 'done', undefined],
            ['canceled', 'canceled', undefined],
            ['dead', 'dead', at],
        ],
    );
});

test('an async function can return a listing', async () => {
    const {mail} = tracked();
    const listing = await mail.submit({}).then(() => mail.listJobs());
    assert.equal((await collect(listing)).length, 1);
});

test('canceling aborts a running handler, unless its queue is ordered', async () => {
    const {jobs, mail} = tracked();
    const ordered = await jobs.declare('ordered', {tracked: true, orderBy: 'to'});
    const [free, bound] = await Promise.all([mail.submit({}), ordered.submit({})]);
    await jobs.drain(mail, job => free.cancel('running').then(() => assert.ok(job.signal.aborted)));
    await assert.rejects(
        jobs.drain(ordered, () => bound.cancel('running')),
        {reason: 'ordered'},
    );
});

test('handles, statuses and errors can be printed', async () => {
    const {mail} = tracked();
    const handle = await mail.submit({}, {key: 'export'});
    const unknown = mail.job('export-2');
    const errors = await Promise.all([handle, unknown].map(each => each.wait(0).catch(error => error)));
    for (const value of [handle, unknown, ...errors, ...errors.map(error => error.status)]) {
        [String(value), inspect(value), JSON.stringify(value)].forEach(text => assert.match(text, /export/));
    }
    assert.throws(() => errors[0].status.type, /call status/);
    assert.equal(JSON.parse(JSON.stringify(handle)).id, handle.id);
});

test("a handler's test sees the last result and progress that JSON can hold", () => {
    const job = Job.of({});
    job.setResult({rows: 3});
    job.setProgress(0);
    assert.throws(() => job.setResult(Promise.resolve(1)), /result .*Promise/);
    assert.throws(() => job.setProgress(NaN), /progress .*NaN/);
    assert.deepEqual([job.result, job.progress], [{rows: 3}, 0]);
});

/** @type {[(mail: any, jobs: any) => unknown, RegExp][]} */
const MISTAKES = [
    [mail => mail.submit({}, {jobId: 'k'}), /use key/],
    [mail => mail.submit({}, {attempts: 3}), /unknown option 'attempts'/],
    [mail => mail.submit({}, 5000), /expected an object/],
    [mail => mail.submit({}, {key: 17}), /must be a string/],
    [mail => mail.submit({}, {key: 'ä'.repeat(513)}), /1,024 bytes/],
    [mail => mail.submit({}, {until: 'done'}), /'ended' or 'started'/],
    [mail => mail.submit({}, {delay: 0, at: new Date()}), /not both/],
    [mail => mail.submit({}, {at: 5000}), /valid Date/],
    [mail => mail.submit({'dead-letter-reason': 'x'}), /reserved/],
    [mail => mail.submitAll([{fields: {}}, {to: 'ada'}]), /such as {fields/],
    [mail => mail.jobById('1798931365842-0'), /submit/],
    [mail => mail.jobById('07:k'), /SERIAL:KEY/],
    [mail => mail.job('k').id, /status/],
    [mail => mail.jobById('1:k').added, /submit/],
    [mail => mail.job('k').cancel([]), /empty/],
    [mail => mail.job('k').cancel('ready', 'running'), /as an array/],
    [mail => mail.job('k').wait({timeout: 5}), /milliseconds/],
    [mail => mail.job('k').wait(5, AbortSignal.abort()), /expected an object/],
    [async mail => (await mail.listJobs()).length, /for await/],
    [async mail => (await mail.listJobs())[0], /for await/],
    [mail => Array.from(mail.listJobs()), /for await/],
    [mail => JSON.stringify(mail.listJobs()), /for await/],
    [mail => mail.listJobs('ready', 0, 10), /expected an object/],
    [mail => mail.listJobs(undefined, {newestFirst: true}), /single state/],
    [mail => mail.cancelAll(), /must be one of/],
    [(_, jobs) => jobs.declare('mail', {keepResults: 5}), /needs the option tracked/],
    [(_, jobs) => jobs.declare('mail', {tracked: true, keepResults: 0}), /positive/],
];
for (const [call, message] of MISTAKES) {
    test(`${call} names the mistake`, async () => {
        const {jobs, mail} = tracked();
        await assert.rejects(async () => call(mail, jobs), message);
        assert.deepEqual(jobs.recorded(mail), []);
    });
}
