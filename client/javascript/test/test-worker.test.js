'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {once} = require('node:events');
const {test} = require('node:test');
const {Job, JobRouter, Postpone, TestJobs} = require('../src/index.js');
const {contextOf} = require('../src/values/job.js');
const {fail, IMPORT} = require('../test-support/retries.js');

/** @param {api.QueueOptions} options */
async function setUp(options = {}) {
    /** @type {string[]} */
    const logged = [];
    const log = logged.push.bind(logged);
    const jobs = new TestJobs({logger: {info() {}, warn: message => log(message), error() {}}});
    return {jobs, logged, files: await jobs.declare('files', options)};
}

/** @param {api.RecordedAttempt[]} attempts */
const summary = attempts => attempts.map(({attempt, outcome, delay}) => `${attempt} ${outcome} ${delay ?? '-'}`).join();

test('runWorker shows the delays, the last attempt and the death', async t => {
    const {jobs, files} = await setUp({tracked: true});
    const retry = t.mock.fn(() => ({attempts: 3, delay: 5000}));
    const onDead = t.mock.fn((/** @type {api.DeadJob} */ job) => job.followUp('mail', {}));
    const router = new JobRouter().on(IMPORT, fail, {retry, timeLimit: 60_000});
    await jobs.worker(files, {onDead, timeLimit: 1}).start(router);
    const handle = await files.submit(IMPORT.job(1));
    const attempts = await jobs.runWorker(files);
    assert.equal(summary(attempts), '1 failed 5000,2 failed 10000,3 failed -');
    assert.deepEqual(await Promise.all(attempts.map(({job}) => job.isLastAttempt())), [false, false, true]);
    assert.deepEqual([attempts[0].timeLimit, retry.mock.callCount()], [60_000, 3]);
    const [dead] = onDead.mock.calls[0].arguments;
    assert.deepEqual([dead.id, dead.death.attempts, dead.death.reason], [handle.id, 3, 'Error: boom']);
    assert.equal(contextOf(dead)?.timeLimit, 300_000);
    const status = await handle.status();
    assert.deepEqual([status.state, status.attempts, jobs.recorded('mail').length], ['dead', 3, 1]);
});

test("the queue's options apply without a policy, and an error of onDead reaches the test", async () => {
    const {jobs, files} = await setUp({attempts: 3, timeout: 1000, backoff: 1500});
    await jobs.worker(files).start(fail);
    await files.send({});
    assert.equal(summary(await jobs.runWorker(files)), '1 failed 1000,2 failed 1500,3 failed -');
    assert.equal((await files.counts()).dead, 1);
    await jobs.worker(files, {onDead: () => assert.fail('hook')}).start(fail);
    await files.send({});
    await assert.rejects(jobs.runWorker(files), /hook/);
});

test("the queue's attempts limit a function's, with one warning", async () => {
    const {jobs, files, logged} = await setUp({attempts: 2});
    await jobs.worker(files, {retry: () => ({attempts: 9, delay: 1})}).start(fail);
    await files.send({});
    assert.equal(summary(await jobs.runWorker(files)), '1 failed 1,2 failed -');
    assert.equal(logged.length, 1);
});

test("a constant policy raises the queue's attempts, unless they are declared", async () => {
    for (const attempts of [undefined, 2]) {
        const {jobs, files} = await setUp({attempts});
        await jobs.worker(files, {retry: {attempts: 7, delay: 1}}).start(fail);
        await files.send({});
        assert.equal((await jobs.runWorker(files)).length, attempts ?? 7);
    }
});

test('only an update changes the given numbers', async () => {
    const {jobs, files} = await setUp({attempts: 3, timeout: 1000, backoff: 1500});
    await jobs.declare('files', {attempts: 1});
    await jobs.declare('files', {timeout: 2000, update: true});
    await assert.rejects(jobs.declare('files', {backoff: 1000, update: true}), /timeout of 2000 ms/);
    await jobs.worker(files).start(fail);
    await files.send({});
    assert.equal(summary(await jobs.runWorker(files)), '1 failed 2000,2 failed 2000,3 failed -');
});

test('a later declaration adds an order, but does not change one', async () => {
    const {jobs} = await setUp();
    await jobs.declare('files', {orderBy: 'user', maxInFlight: 2});
    await assert.rejects(jobs.declare('files', {orderBy: 'day'}), /ordered by 'user'/);
    await assert.rejects(jobs.declare('files', {maxInFlight: 1}), /strict order/);
});

test('an order and a limit without strict order conflict, whichever comes first', async () => {
    const {jobs} = await setUp();
    const ordered = {orderBy: 'user'};
    const loose = {maxInFlight: 1, strictOrder: false};
    await jobs.declare('a', ordered);
    await assert.rejects(jobs.declare('a', loose), /CONFLICT .* excludes orderBy/);
    await jobs.declare('b', loose);
    await assert.rejects(jobs.declare('b', ordered), /CONFLICT .* excludes orderBy/);
});

test('a timeout uses an attempt, postponing uses none, and only a success keeps its follow-ups', async () => {
    const {jobs, files} = await setUp();
    /** @type {api.Handler[]} */
    const steps = [
        job => once(job.signal, 'abort').then(fail),
        () => Promise.reject(new Postpone(7)),
        job => job.signal.throwIfAborted(),
    ];
    await jobs.worker(files, {timeLimit: 1, retry: {delay: 5}}).start(job => {
        job.followUp('mail', {});
        return steps.shift()?.(job);
    });
    await files.send({});
    jobs.timeOutNextAttempt();
    assert.equal(summary(await jobs.runWorker(files)), '1 failed 5,2 postponed 7,2 done -');
    assert.equal(jobs.recorded('mail').length, 1);
});

test('a job that is canceled during its run neither runs again nor dies', async () => {
    const {jobs, files} = await setUp({tracked: true, attempts: 1});
    const handle = await files.submit({});
    await jobs.worker(files, {onDead: fail}).start(() => handle.cancel('running').then(fail));
    assert.equal(summary(await jobs.runWorker(files)), '1 lost -');
});

test('drain ignores policies and onDead, and runWorker needs a running worker', async () => {
    const {jobs, files} = await setUp();
    const router = new JobRouter().otherwise(fail, {retry: () => assert.fail()});
    const worker = await jobs.worker(files, {onDead: () => assert.fail()}).start(router);
    await files.send({});
    await assert.rejects(jobs.drain(files, router), /boom/);
    assert.equal((await files.counts()).dead, 0);
    await worker.close();
    await assert.rejects(jobs.runWorker(files), /no worker/);
});

test('a test can make a last attempt, and a dead job, which a router without its type skips', async () => {
    assert.equal(await Job.of({}, 9).isLastAttempt(), false);
    assert.equal(await Job.of({}, 1, {isLastAttempt: true}).isLastAttempt(), true);
    const dead = Job.dead({}, {reason: 'boom'});
    assert.equal(dead.death?.reason, 'boom');
    await new JobRouter().handle(dead);
});

test('declare refuses a backoff below the timeout', async () => {
    const {jobs} = await setUp({timeout: 5000, backoff: 5000});
    await assert.rejects(jobs.declare('mail', {backoff: 5000}), /'mail'.*retry policy/);
});

test('declare refuses a dead-letter stream', async () => {
    await assert.rejects(new TestJobs().declare('files:dead'), /'files:dead'.*onDead/);
});

test('a handler that returns after its job was canceled is lost, as in a cluster', async () => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {tracked: true});
    const handle = await mail.submit({to: 'ada'});
    await jobs.worker(mail).start(() => handle.cancel('running'));
    const [{outcome}] = await jobs.runWorker(mail);
    assert.equal(outcome, 'lost');
});
