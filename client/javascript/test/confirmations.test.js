// A worker starts only the deliveries that it still owns, and announces only what the cluster has confirmed.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobRouter, JobsError, Postpone, Reject} = require('../src/index.js');
const {Ledger} = require('../src/worker/ledger.js');
const {skipping} = require('../test-support/clock.js');
const {fail, IMPORT, retrying} = require('../test-support/retries.js');
const {
    delivery,
    FIELDS,
    ignoreCancellation,
    LOST_REPLY,
    REPORTS,
    scripted,
    until,
} = require('../test-support/scripted-link.js');

const OUTAGE = new JobsError('NOLEADER none');
const TWO_JOBS = [['mail', ['1-0', '2-0'].map(id => [id, ['to', 'ada']])]];

for (const [name, clock] of Object.entries({suspension: performance, "machine's sleep": Date})) {
    test(`a delivery that has expired during a ${name} starts only if a renewal succeeds`, async t => {
        const {link, newWorker, letDeliveriesExpire} = scripted(t);
        letDeliveriesExpire();
        const skip = skipping(t, clock);
        link.policy('redeliver', 60_000);
        link.always('XCLAIM', ['2-0']);
        link.once('XREADGROUP', () => {
            skip(60_000);
            return TWO_JOBS;
        });
        /** @type {string[]} */
        const started = [];
        await newWorker({concurrency: 2}).start(job => started.push(job.id));
        await link.waitFor('XACK.* 2-0');
        assert.deepEqual(started, ['2-0']);
    });
}

test('a prompt delivery starts without a renewal', async t => {
    const {link, reportsOf, letDeliveriesExpire} = scripted(t);
    letDeliveriesExpire();
    link.policy('redeliver', 60_000);
    link.always('XCLAIM', OUTAGE);
    assert.deepEqual(await reportsOf(() => {}), ['XACK mail workers 1-0']);
});

/** @type {[string, api.Handler][]} */
const ENDINGS = [
    ['done', () => {}],
    ['failed', fail],
    ['postponed', () => Promise.reject(new Postpone(5))],
    ['rejected', () => Promise.reject(new Reject('never'))],
];
for (const [outcome, handler] of ENDINGS) {
    /** @type {[string, unknown[], string][]} */
    const answers = [
        ['1', [1], outcome],
        ['0', [0], 'lost'],
        ['0 after a refusal', [OUTAGE, 0], 'lost'],
        ['0 after a lost reply', [LOST_REPLY, 0], outcome === 'done' ? 'unknown' : outcome],
    ];
    for (const [name, [...replies], expected] of answers) {
        test(`a run that is ${outcome} is announced as ${expected} after ${name}`, async t => {
            const {link, outcomes, reportsOf} = scripted(t);
            link.always(REPORTS, () => replies.shift());
            await reportsOf(handler);
            assert.deepEqual(outcomes, [expected]);
        });
    }

    test(`a run that is ${outcome} is announced as lost after a final refusal, which fails its worker`, async t => {
        const {link, outcomes, newWorker} = scripted(t);
        link.once(REPORTS, new JobsError('NOPERM no right'));
        link.deliver('1-0');
        await assert.rejects(newWorker().run(handler), /NOPERM no right/);
        assert.deepEqual(outcomes, ['lost']);
    });
}

test('a failure under a policy is lost if its job is no longer pending', async t => {
    const {outcomes, newWorker, setAttempt, deliver} = retrying(t);
    setAttempt(0);
    deliver();
    await newWorker({retry: {delay: 5}}).start(fail);
    await until(() => outcomes.length > 0);
    assert.deepEqual(outcomes, ['lost']);
});

test('jobs that end together each get their own outcome, in one pipeline', async t => {
    const {link, outcomes, newWorker} = scripted(t);
    link.once('XREADGROUP', TWO_JOBS);
    link.always('XACK.* 1-0', 0);
    await newWorker({concurrency: 2}).start(() => {});
    await until(() => outcomes.length === 2);
    assert.deepEqual(outcomes, ['lost', 'done']);
    assert.equal(link.pipelines.filter(([first]) => first.startsWith('XACK')).length, 1);
});

test('without onResult, they share a command', async t => {
    const {link, newWorker} = scripted(t);
    link.once('XREADGROUP', TWO_JOBS);
    await newWorker({concurrency: 2, onResult: undefined}).start(() => {});
    assert.equal(await link.waitFor('XACK'), 'XACK mail workers 1-0 2-0');
});

for (const [replies, fate] of /** @type {[unknown[], string][]} */ ([
    [[1], 'and the job counts as done'],
    [[0], "and the job is no longer this worker's"],
    [[LOST_REPLY, 0], 'but the cluster has not confirmed its result'],
])) {
    test(`a canceled handler has ended, ${fate}`, async t => {
        const {link, logged, reportsOf} = scripted(t);
        link.always('XCLAIM', []);
        link.always('XACK', () => replies.shift());
        await reportsOf(ignoreCancellation);
        const lines = logged.filter(line => line.startsWith('the canceled handler'));
        assert.deepEqual(lines, [`the canceled handler of job 1-0 of 'mail' has ended, ${fate}`]);
    });
}

test('the next read overlaps the report, and its job is given back if onResult closes the worker', async t => {
    const {link, newWorker} = scripted(t);
    const handler = t.mock.fn();
    link.always('XACK', () => link.waitFor('XCLAIM.* 2-0').then(() => 1));
    link.deliver('2-0');
    link.deliver('1-0');
    /** @type {api.Worker} */
    const worker = newWorker({onResult: () => worker.close()});
    await worker.run(handler);
    assert.equal(handler.mock.callCount(), 1);
    assert.deepEqual(link.requests('XNACK'), ['XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0']);
});

test('a report that a full cluster refuses holds up no other job', async t => {
    const {link, outcomes, newWorker} = scripted(t);
    link.always('XACK.* 1-0', new JobsError('OOM the table is full'));
    link.deliver('2-0');
    link.deliver('1-0');
    await newWorker().start(() => {});
    await until(() => outcomes.length === 1);
    link.always('XACK', 0);
    await until(() => outcomes.length === 2);
    assert.deepEqual(outcomes, ['done', 'lost']);
});

test('if closing ends without an answer, onResult gets unknown before close returns', async t => {
    const {link, outcomes, newWorker} = scripted(t);
    link.always('XACK', LOST_REPLY);
    link.deliver('1-0');
    const worker = await newWorker().start(() => {});
    await link.waitForMore('XACK', 2);
    assert.deepEqual(outcomes, []);
    await worker.close();
    assert.deepEqual(outcomes, ['unknown']);
});

/** @type {[string, unknown[], string][]} */
const UNCONFIRMED_FOLLOW_UPS = [
    ['refused', [OUTAGE], 'lost'],
    ['refused after a lost reply', [OUTAGE, LOST_REPLY], 'unknown'],
    ['in flight', [], 'unknown'],
    ['in flight after waiting for room', [new JobsError('TRYAGAIN suspended')], 'unknown'],
];
for (const [name, lastToFirst, outcome] of UNCONFIRMED_FOLLOW_UPS) {
    test(`follow-ups that are ${name} when closing ends get a warning and one onResult`, async t => {
        const {link, logged, outcomes, newWorker} = scripted(t);
        const skip = skipping(t, performance);
        /** @type {PromiseWithResolvers<unknown>} */
        const reply = Promise.withResolvers();
        link.always('MULTI', lastToFirst.includes(OUTAGE) ? OUTAGE : reply.promise);
        lastToFirst.forEach(each => link.once('MULTI', each));
        link.deliver('1-0');
        const ended = t.mock.method(Ledger.prototype, 'endRun');
        const worker = await newWorker().start(job => job.followUp('mail', FIELDS));
        await until(() => link.requests('MULTI').length > lastToFirst.length);
        const closed = worker.close();
        skip(5000);
        await closed;
        assert.deepEqual(outcomes, [outcome]);
        assert.match(logged.join('\n'), /closes without an answer/);
        reply.resolve([1, '2-0']);
        await until(() => ended.mock.callCount() > 0);
        assert.deepEqual(outcomes, [outcome]);
    });
}

test("a failure's line and reason have only the start of a long type", async t => {
    const {logged, outcomes, newWorker, deliver} = retrying(t);
    deliver(['job-type', 'x'.repeat(100_000)]);
    await newWorker().start(new JobRouter().on(IMPORT, fail));
    await until(() => outcomes.length > 0);
    assert.match(logged[0], /^attempt 1 of the 'x{200}' job 1-0 .* the job type 'x{200}'/);
});

test('follow-ups that may be stored are not logged as confirmed', async t => {
    const {link, logged, reportsOf} = scripted(t);
    link.always('XCLAIM', []);
    link.always('MULTI', new JobsError('CONFLICT not the owner'));
    link.once('MULTI', LOST_REPLY);
    await reportsOf(job => ignoreCancellation(job).then(() => job.followUp('mail', FIELDS)));
    assert.match(logged.join('\n'), /has ended, but the cluster has not confirmed/);
});

for (const retry of [undefined, {delay: 5}]) {
    test(`a failure's line has the type and the attempt, ${retry ? 'with' : 'without'} a policy`, async t => {
        const {link, logged, outcomes, newWorker, setAttempt, deliver} = retrying(t);
        setAttempt(2);
        deliver(['job-serial', '7', 'job-key', 'mail-17', 'job-type', 'welcome']);
        await newWorker({retry}).start(fail);
        await until(() => outcomes.length > 0);
        assert.deepEqual(logged, ["attempt 2 of the 'welcome' job 7:mail-17 of 'mail' has failed: Error: boom"]);
        const lookups = link.pipelines.filter(([first]) => first.startsWith('XPENDING'));
        assert.deepEqual(
            lookups.map(requests => requests.length),
            [retry ? 1 : 2],
        );
    });
}

for (const [name, reply] of Object.entries({'in an outage': OUTAGE, 'for a lost job': 0})) {
    test(`${name}, the line comes once, without the attempt`, async t => {
        const {link, logged, outcomes, newWorker, setAttempt} = retrying(t);
        setAttempt(2);
        link.always(reply ? 'XNACK|XPENDING .* 1$' : 'XNACK', reply);
        link.once('XREADGROUP', delivery('mail', '1-0'));
        await newWorker().start(fail);
        const failures = () => logged.filter(line => line.includes('has failed'));
        await until(() => failures().length > 0);
        link.always('XNACK', 1);
        setAttempt(2);
        await until(() => outcomes.length > 0);
        assert.deepEqual(failures(), ["job 1-0 of 'mail' has failed: Error: boom"]);
    });
}
