'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobRouter, JobsError, Postpone, Reject, Retry} = require('../src/index.js');
const {RetryPolicy} = require('../src/values/retry-policy.js');
const {skipping} = require('../test-support/clock.js');
const {fail, IMPORT, REPORTS, retrying} = require('../test-support/retries.js');
const {LOST_REPLY, opened, until, wait} = require('../test-support/scripted-link.js');
const {sharedLines} = require('../test-support/shared-cases.js');

class BadFile extends RangeError {}

/** @type {Record<string, api.Handler>} */
const HANDLERS = {
    return() {},
    throw: fail,
    'throw-bad': () => Promise.reject(new BadFile()),
    retry: () => Promise.reject(new Retry(77)),
    postpone: () => Promise.reject(new Postpone(77)),
    reject: () => Promise.reject(new Reject('no')),
    decode: job => job.json(),
};

/** @type {Record<string, unknown>} */
const VALUES = {
    linear: (/** @type {number} */ attempt) => 7 * attempt,
    negative: () => -1,
    broken: fail,
    bad: [RangeError],
    all: [Error],
};

/** @param {string} text */
function parsePolicy(text) {
    const pairs = `${text} jitter=0`.split(' ').map(pair => pair.split('='));
    const values = pairs.map(([name, value]) => [name, VALUES[value] ?? Number(value)]);
    return text === 'none' ? undefined : Object.fromEntries(values);
}

for (const line of sharedLines('retries.txt')) {
    test(line, async t => {
        const [run, policy, action, attempt, expected] = line.split(/ \| | -> /);
        const {link, outcomes, newWorker, setAttempt, deliver, deliverLetter} = retrying(t);
        link.policy('deadletter', 'mail:dead', 'maxdeliver', 5000);
        setAttempt(Number(attempt));
        let isLast = '-';
        /** @type {api.Handler} */
        const handler = async job => {
            isLast = String(await job.isLastAttempt());
            return HANDLERS[action](job);
        };
        const router = new JobRouter().otherwise(handler, {retry: parsePolicy(policy)});
        (run === 'dead' ? deliverLetter : deliver)(['to', 'ada']);
        const worker = await newWorker({onDead: router}).start(router);
        await until(() => outcomes.length + link.requests(REPORTS).length > 0);
        await worker.close();
        const reports = link
            .requests(REPORTS)
            .map(report => report.match(/XACK|(FAIL|FATAL|SILENT)( DELAY \d+)?/)?.[0]);
        assert.equal(`${isLast} ${reports.join() || 'none'}`, expected);
    });
}

/** @param {number} delay */
const after = delay => ({delay, jitter: 0});

test('a success costs no request for its attempt', async t => {
    const {link, newWorker, deliver} = retrying(t);
    deliver();
    await newWorker({retry: after(1)}).start(() => {});
    await link.waitFor('XACK');
    assert.deepEqual(link.requests('XPENDING'), []);
});

test('the jitter adds up to a quarter after maxDelay, rounded up', async t => {
    const policy = new RetryPolicy({delay: 1000, maxDelay: 2000});
    assert.deepEqual(
        [0, 0.001, 1].map(random => policy.delayAfter(9, null, random)),
        [2000, 2001, 2500],
    );
    const {link, newWorker, deliver} = retrying(t);
    t.mock.method(Math, 'random', () => 0.5);
    deliver();
    await newWorker({retry: {delay: 1000}}).start(fail);
    assert.equal(
        await link.waitFor(REPORTS),
        'XNACK mail workers FAIL DELAY 1125 REASON Error: boom IFOWNER c1 IDS 1 1-0',
    );
});

test('a failure waits for its attempt through an outage, and the worker reads nothing meanwhile', async t => {
    const {link, newWorker, deliver, setAttempt} = retrying(t);
    link.always('XPENDING', LOST_REPLY);
    deliver();
    await newWorker({retry: after(100), concurrency: 2}).start(fail);
    await link.waitForMore('XPENDING', 3);
    const reads = link.requests('XREADGROUP').length;
    await link.waitForMore('XPENDING', 2);
    assert.equal(link.requests('XREADGROUP').length, reads);
    link.always('XPENDING', []);
    setAttempt(2);
    assert.match(await link.waitFor(REPORTS), /FAIL DELAY 200 /);
});

test('a failure is reported even if its attempt is refused', async t => {
    const {link, newWorker, deliver} = retrying(t);
    link.once('XPENDING', new JobsError('NOPERM no'));
    deliver();
    await newWorker({retry: after(100)}).start(fail);
    assert.match(await link.waitFor(REPORTS), /FAIL REASON/);
});

test('refused follow-ups fail under the policy', async t => {
    const {link, newWorker, deliver} = retrying(t);
    link.always('MULTI', new JobsError('NOPERM no'));
    deliver();
    await newWorker({retry: after(100)}).start(job => job.followUp('mail', {}));
    assert.match(await link.waitFor('XNACK'), /FAIL DELAY 100 /);
});

/** @type {[string, any, RegExp][]} */
const ROUTES = [
    ["replaces the worker's policy", {retry: after(5)}, /FAIL DELAY 5 /],
    ["leaves the worker's policy", {retry: () => null}, /FAIL DELAY 100 /],
    ['has a function that throws', {retry: () => assert.fail('odd')}, /FAIL REASON .*'import'.*odd/],
    ['has a function without a delay', {retry: () => ({attempts: 1})}, /FAIL REASON .*delay/],
    ['has a function with a rejected promise', {timeLimit: fail}, /FAIL REASON .*promise/],
    ['has a function with an invalid limit', {timeLimit: () => 0}, /FAIL REASON .*positive/],
];
for (const [name, options, report] of ROUTES) {
    for (const isWrapped of [false, true]) {
        test(`a route ${name}${isWrapped ? ', inside another handler' : ''}`, async t => {
            const {link, newWorker, deliver} = retrying(t);
            const router = new JobRouter().on(IMPORT, fail, options);
            deliver();
            const worker = await newWorker({retry: after(100)}).start(isWrapped ? router.handle : router);
            assert.match(await link.waitFor(REPORTS), report);
            assert.equal(worker.state, 'running');
        });
    }
}

test("an unknown type keeps the queue's policy", async t => {
    const {link, newWorker, deliver} = retrying(t);
    deliver();
    await newWorker({retry: {attempts: 1, delay: 1}}).start(new JobRouter());
    assert.match(await link.waitFor(REPORTS), /FAIL REASON .*no handler/);
});

test("a route's policy covers middleware, and its worker's function is not called", async t => {
    const {link, newWorker, deliver} = retrying(t, {run: fail});
    deliver();
    await newWorker({retry: () => assert.fail()}).start(new JobRouter().on(IMPORT, fail, {retry: after(5)}));
    assert.match(await link.waitFor(REPORTS), /FAIL DELAY 5 /);
});

test("a route's time limit replaces the worker's", async t => {
    const {link, newWorker, deliver} = retrying(t);
    deliver();
    await newWorker({timeLimit: 3_600_000, retry: after(5)}).start(new JobRouter().otherwise(wait, {timeLimit: 1}));
    assert.match(await link.waitFor(REPORTS), /FAIL DELAY 5 REASON the time limit is over/);
});

test("a route's time limit suffices for failWhenHung", async t => {
    const worker = retrying(t).newWorker({failWhenHung: true});
    await worker.start(new JobRouter().on(IMPORT, fail, {timeLimit: () => 1}));
    assert.equal(worker.state, 'running');
});

test("the most attempts of the constant policies raise the queue's, once", async t => {
    const {link, jobs, newWorker, logged} = retrying(t);
    const skip = skipping(t, performance);
    link.always('MULTI XQUEUE', [opened('maxdeliver', 7)]);
    await jobs.declare('other', {attempts: 5});
    const router = new JobRouter().on(IMPORT, fail, {retry: {attempts: 7, delay: 1}});
    await newWorker({retry: {attempts: 6, delay: 1}}).start(router);
    assert.deepEqual(logged, []);
    skip(61_000);
    await link.waitFor('XQUEUE OPEN mail GROUP workers');
    await link.waitForMore('XREADGROUP', 1);
    assert.deepEqual(link.requests('.*MINDELIVER'), ['MULTI XQUEUE OPEN mail GROUP workers MINDELIVER 7']);
});

test('only a worker that must raise the attempts needs the right', async t => {
    const {link, newWorker} = retrying(t);
    link.always('.*MINDELIVER', new JobsError('NOPERM grant manage'));
    await assert.rejects(newWorker({retry: {attempts: 6, delay: 1}}).start(fail), /grant manage/);
    assert.deepEqual(link.requests('XREADGROUP'), []);
    const onDead = new JobRouter().on(IMPORT, fail, {retry: {attempts: 11, delay: 1}});
    await newWorker({retry: {attempts: 5, delay: 1}, onDead}).start(fail);
    await link.waitFor('XREADGROUP GROUP on-dead');
});

test('declared attempts stay, with a warning at the start', async t => {
    const {link, jobs, newWorker, logged} = retrying(t);
    jobs.declare('mail', {attempts: 5, lazy: true});
    const router = new JobRouter().on(IMPORT, fail, {retry: {attempts: 6, delay: 1}});
    await newWorker({retry: {attempts: 5, delay: 1}}).start(router);
    assert.equal(logged.length, 1);
    assert.match(logged[0], /'import' has 6 .* queue create mail --group workers --attempts 6$/);
    assert.deepEqual(link.requests('.*MINDELIVER'), []);
});

test('an invalid policy is refused where it is written', () => {
    const mistakes = [
        {attempts: 0},
        {attempts: '3'},
        {delay: undefined},
        {delay: -1},
        {delay: async () => 1},
        {maxDelay: 4},
        {jitter: 25},
        {rejectOn: Error},
        {backoff: 1},
    ];
    for (const mistake of mistakes) {
        const retry = /** @type {any} */ ({delay: 5, ...mistake});
        assert.throws(() => new JobRouter().otherwise(fail, {retry}), new RegExp(Object.keys(mistake)[0]));
    }
});

test('a lazy queue with a backoff below the timeout is refused at once', t => {
    const {jobs} = retrying(t);
    assert.throws(
        () => jobs.declare('mail', {backoff: 5000, lazy: true}),
        /backoff of 5000 ms.* 30000 ms.*retry policy/,
    );
});
