'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {setImmediate: nextTurn, setTimeout: sleep} = require('node:timers/promises');
const {JobsError} = require('quorumlog');
const {RecordingBackend} = require('../src/testing/recording-backend.js');
const {DueWaits} = require('../src/tracked/due-waits.js');
const {Waiter} = require('../src/tracked/waiter.js');
const {LOST_REPLY, record, scripted, until} = require('../test-support/scripted-link.js');

const DONE = record('done', 7, ['job-result', '42']);

/** @param {string} request */
const referencesOf = request => request.split(' ').filter(word => word.includes(':'));

test('a wait keeps to its first job through an outage and a requeuing', async t => {
    const {link, mail} = scripted(t);
    const replies = [
        [record('ready')],
        LOST_REPLY,
        [record('dead')],
        [record('ready', 7, [])],
        [record('done')],
        [DONE],
    ];
    link.always('XJOBGET', () => replies.shift());
    assert.equal((await mail.job('k').wait()).result(), 42);
    const asked = link.requests('').map(request => request.replace('XJOBGET mail ', ''));
    assert.deepEqual(asked, ['key:k', '7:k', '7:k', 'FULL 7:k', '7:k', 'FULL 7:k']);
});

test('polls slow down from 10 ms to a second, and the last is at the deadline', t => {
    t.mock.method(performance, 'now', () => 0);
    const waiter = new Waiter(new RecordingBackend().store('mail'), '7:k', 60_000);
    const times = [0, 500, 20_000, 59_900].map(askedAt => {
        waiter.onRecord({state: 'ready', reference: '7:k'}, askedAt);
        return waiter.dueAt;
    });
    assert.deepEqual(times, [10, 550, 21_000, 60_000]);
});

test('many waits share bounded requests, with 100 polls in 50 ms', async t => {
    const {link, mail} = scripted(t);
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    link.always('XJOBGET', Array(100).fill(record('done')));
    link.always('XJOBGET mail FULL', Array(100).fill(DONE));
    const waits = Array.from({length: 201}, (_, n) => mail.job(`k${n}`).wait());
    const polls = () => link.requests('XJOBGET mail key').map(request => referencesOf(request).length);
    for (const expected of [[1], [1, 100], [1, 100, 100]]) {
        await until(() => polls().length >= expected.length);
        assert.deepEqual(polls(), expected);
        now += 50;
    }
    await Promise.all(waits);
    assert.equal(Math.max(...link.requests('XJOBGET mail FULL').map(request => referencesOf(request).length)), 16);
});

test('a silent leader gets one request, and the waits still time out', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBGET', () => new Promise(() => {}));
    link.once('XJOBGET', LOST_REPLY);
    const first = assert.rejects(mail.job('a').wait(0), {status: undefined, message: /UNCERTAIN no reply/});
    const second = assert.rejects(mail.job('b').wait(0), {name: 'WaitTimeout', kind: 'unavailable'});
    await Promise.all([first, second]);
    assert.ok(link.requests('XJOBGET').length <= 2);
});

test('an error, a signal and closing each end only their own waits, and leave no timer', async t => {
    const {link, jobs, mail} = scripted(t);
    link.always('XJOBGET mail', [record('ready'), record('ready')]);
    link.always('XJOBGET other', new JobsError('NOPERM no'));
    const controller = new AbortController();
    const {signal} = controller;
    const closed = assert.rejects(mail.job('a').wait(), {kind: 'closed'});
    const aborted = assert.rejects(mail.job('b').wait(undefined, {signal}), {name: 'AbortError'});
    await assert.rejects(jobs.queue('other').job('c').wait(), {kind: 'forbidden'});
    controller.abort();
    await aborted;
    await assert.rejects(mail.job('d').wait(0, {signal}), {name: 'AbortError'});
    await jobs.close();
    await closed;
    await assert.rejects(mail.job('e').wait(0), {kind: 'closed'});
    await nextTurn();
    assert.ok(!process.getActiveResourcesInfo().includes('Timeout'));
});

test("closing lets a handler's wait finish", async t => {
    const {link, jobs, mail, newWorker, outcomes} = scripted(t);
    link.always('XJOBGET', [record('ready')]);
    link.deliver('1-0');
    await newWorker({gracePeriod: 60_000}).start(() => mail.job('k').wait());
    await link.waitFor('XJOBGET');
    const closed = jobs.close();
    link.always('XJOBGET', [DONE]);
    await closed;
    assert.deepEqual(outcomes, ['done']);
});

test('the limit on polls holds back no result', async t => {
    const {link, mail} = scripted(t);
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    link.always('XJOBGET', Array(100).fill(record('done')));
    link.always('XJOBGET mail FULL', Array(100).fill(DONE));
    const waits = Array.from({length: 100}, (_, n) => mail.job(`k${n}`).wait(10_000));
    // The first poll has one job. The pause after the second never ends.
    now = 1;
    await Promise.all(waits);
});

test('a wait gets its last poll even if the event loop was blocked at the deadline', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBGET', () => sleep(1, [DONE]));
    const wait = mail.job('k').wait(0);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
    assert.equal((await wait).result(), 42);
});

test('a new wait overtakes a backlog of old ones, but not forever', t => {
    const store = new RecordingBackend().store('mail');
    /** @param {number} startedAt @param {number} askedAt */
    function polled(startedAt, askedAt) {
        t.mock.method(performance, 'now', () => startedAt, {times: 1});
        const waiter = new Waiter(store, '7:k', Infinity);
        waiter.onRecord({state: 'ready', reference: '7:k'}, askedAt);
        return waiter;
    }
    const urgency = polled(60_000, 60_000).urgency(60_050);
    assert.ok(urgency > polled(0, 57_000).urgency(60_050));
    assert.ok(urgency < polled(0, 50_000).urgency(60_050));
});

test('waits that share a request each get their own job', async t => {
    const {link, mail} = scripted(t);
    /** @param {string} reference */
    function done(reference) {
        const serial = Number.parseInt(reference);
        return record('done', serial, ['job-result', String(serial)]);
    }
    link.always('XJOBGET', (/** @type {string} */ request) => referencesOf(request).map(done));
    const serials = [1, 2, 3, 4];
    const statuses = await Promise.all(serials.map(serial => mail.jobById(`${serial}:k`).wait()));
    assert.ok(link.requests('XJOBGET').some(request => referencesOf(request).length > 1));
    assert.deepEqual(
        statuses.map(status => status.result()),
        serials,
    );
});

test('a poll looks at few of the waits that stay behind', async t => {
    const {link, jobs, mail} = scripted(t);
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    link.always('XJOBGET', Array(100).fill(record('ready')));
    const seen = new Set();
    const {run} = Waiter.prototype;
    /** @this {Waiter} */
    function runObserved() {
        let {dueAt} = this;
        Object.defineProperty(this, 'dueAt', {
            get() {
                seen.add(this);
                return dueAt;
            },
            set(value) {
                dueAt = value;
            },
        });
        return run.call(this);
    }
    t.mock.method(Waiter.prototype, 'run', runObserved);
    const waits = Promise.allSettled(Array.from({length: 5000}, (_, n) => mail.job(`k${n}`).wait()));
    await link.waitFor('XJOBGET');
    seen.clear();
    now = 50;
    await until(() => link.requests('XJOBGET').length === 2);
    assert.ok(seen.size >= 100 && seen.size < 110, `${seen.size} waits`);
    await jobs.close();
    await waits;
});

test('a poll takes last polls, then first ones, then the most urgent, and none that is not due', t => {
    t.mock.method(performance, 'now', () => 0);
    const store = new RecordingBackend().store('mail');
    const waits = new DueWaits();
    const schedules = {
        early: {dueAt: 1001},
        old: {dueAt: 100, pause: 1000},
        young: {dueAt: 950},
        first: {},
        deleted: {},
        last: {dueAt: 1000, deadline: 1000, pause: 1000},
    };
    for (const [name, schedule] of Object.entries(schedules)) {
        const waiter = Object.assign(new Waiter(store, name, Infinity), schedule);
        waits.add(waiter);
        if (name === 'deleted') {
            waits.delete(waiter);
        }
    }
    const taken = waits.take(100, 1000).map(waiter => waiter.reference);
    assert.deepEqual(taken, ['last', 'first', 'young', 'old']);
    assert.equal(waits.nextDueAt, 1001);
});

test('waits that are due at the same time keep their order through deletions', () => {
    const store = new RecordingBackend().store('mail');
    const waits = new DueWaits();
    const waiters = Array.from({length: 500}, (_, n) =>
        Object.assign(new Waiter(store, `k${n}`, Infinity), {dueAt: (n * 37) % 101}),
    );
    waiters.forEach(waiter => waits.add(waiter));
    waiters.filter((_, n) => n % 3 === 0).forEach(waiter => waits.delete(waiter));
    const expected = waiters.filter((_, n) => n % 3 > 0).sort((one, other) => one.dueAt - other.dueAt);
    assert.deepEqual(
        waits.take(500, 1000).map(waiter => waiter.reference),
        expected.map(waiter => waiter.reference),
    );
    assert.equal(waits.nextDueAt, Infinity);
});
