'use strict';

const assert = require('node:assert/strict');
const {execFile} = require('node:child_process');
const {test} = require('node:test');
const {setTimeout} = require('node:timers/promises');
const {promisify} = require('node:util');
const {delivery, FIELDS, RELEASED, REPORTS, scripted, until, wait} = require('../test-support/scripted-link.js');

const OPTIONS = {concurrency: 2, gracePeriod: 60_000};

/**
 * Runs the jobs 1-0 and 2-0, whose handlers begin once both have arrived.
 * @param {ReturnType<typeof scripted>['link']} link
 * @param {import('../api.js').Worker} worker
 * @param {import('../api.js').Handler[]} handlers
 */
async function runBoth(link, worker, ...handlers) {
    link.deliver('2-0');
    link.deliver('1-0');
    let arrived = 0;
    await worker.start(async job => {
        const handler = handlers[arrived];
        arrived++;
        await until(() => arrived === 2);
        await handler(job);
    });
}

for (const hook of ['unhandledRejection', 'uncaughtException']) {
    test(`closing in an ${hook} hook lets the other job finish before the exit`, async () => {
        const program = require.resolve('../test-support/exit-in-hook.js');
        const {stdout} = await promisify(execFile)(process.execPath, [program, hook], {timeout: 50_000});
        assert.equal(stdout, 'XACK mail workers 1-0\n');
    });
}

test("a handler's close waits until the other job's acknowledgment is confirmed", async t => {
    const {link, newWorker} = scripted(t);
    const worker = newWorker(OPTIONS);
    const reply = Promise.withResolvers();
    link.once('XACK', reply.promise);
    const closed = t.mock.fn();
    const other = () => link.waitForMore('XCLAIM', 1);
    await runBoth(link, worker, other, () => worker.close().then(closed));
    await link.waitFor('XACK');
    await link.waitForMore('XCLAIM', 2);
    const earlyCalls = closed.mock.callCount();
    reply.resolve(1);
    await link.waitFor('XACK.* 2-0');
    assert.equal(earlyCalls, 0);
});

test('two handlers that close do not wait for each other', async t => {
    const {link, jobs, outcomes, newWorker} = scripted(t);
    const close = () => jobs.close();
    await runBoth(link, newWorker(OPTIONS), close, close);
    await until(() => outcomes.length === 2);
    assert.deepEqual(outcomes, ['done', 'done']);
});

test("a handler's close waits for the job that is given back after the grace period", async t => {
    const {link, newWorker} = scripted(t);
    const worker = newWorker({concurrency: 2});
    const reports = Promise.withResolvers();
    await runBoth(link, worker, wait, async () => {
        await worker.close();
        reports.resolve(link.requests(REPORTS));
    });
    assert.deepEqual(await reports.promise, [RELEASED]);
});

test("a handler's close waits for the sends in flight", async t => {
    const {link, jobs, mail, newWorker} = scripted(t);
    const stored = t.mock.fn(() => '1-0');
    link.always('XADD', () => link.waitForMore('XCLAIM', 2).then(stored));
    link.deliver('1-0');
    await newWorker(OPTIONS).start(async () => {
        mail.send(FIELDS).catch(() => {});
        await jobs.close();
        assert.equal(stored.mock.callCount(), 1);
    });
    assert.match(await link.waitFor(REPORTS), /^XACK/);
});

test('a handler that closes is acknowledged even if one of another worker never stops', async t => {
    const {link, jobs, newWorker} = scripted(t);
    const endless = t.mock.fn(() => new Promise(() => {}));
    link.once('XREADGROUP', delivery('other', '2-0'));
    await jobs.worker(jobs.queue('other'), {gracePeriod: 1500}).start(endless);
    await until(() => endless.mock.callCount() > 0);
    link.deliver('1-0');
    await newWorker().start(() => jobs.close());
    assert.equal(await link.waitFor(REPORTS), 'XACK mail workers 1-0');
});

test("a handler that awaits another handler's close is acknowledged", async t => {
    const {link, newWorker} = scripted(t);
    const worker = newWorker({concurrency: 2});
    /** @type {Promise<void> | undefined} */
    let closed;
    const shutDown = async () => {
        const isFirst = closed === undefined;
        closed ??= worker.close();
        await closed;
        if (!isFirst) {
            await link.waitFor('XACK');
            await setTimeout(50);
        }
    };
    await runBoth(link, worker, shutDown, shutDown);
    await until(() => closed !== undefined);
    await worker.close();
    assert.deepEqual(link.requests(REPORTS).sort(), ['XACK mail workers 1-0', 'XACK mail workers 2-0']);
});
