'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Job, JobsError} = require('../src/index.js');
const {delivery, FIELDS, RELEASED, scripted, until} = require('../test-support/scripted-link.js');

const FULL = new JobsError('EXECABORT Transaction discarded because of: OOM no room');

/** @type {import('../api.js').Handler} */
const followUp = job => job.followUp(job.id === '2-0' ? 'other' : 'mail', FIELDS);

test('a waiting job frees its slot, and repeats only its transaction', async t => {
    const {link, outcomes, newWorker} = scripted(t);
    const handler = t.mock.fn(followUp);
    link.always('MULTI', new JobsError('TRYAGAIN suspended'));
    link.deliver('2-0');
    link.deliver('1-0');
    const worker = await newWorker().start(handler);
    await link.waitFor('XCLAIM .* 1-0 2-0 ');
    assert.match(String(worker.problem), /TRYAGAIN suspended/);
    assert.equal(outcomes.length, 0);
    link.always('MULTI .* XADD other', [1, '3-0']);
    await until(() => outcomes.join() === 'done');
    link.always('MULTI', [1, '3-0']);
    await until(() => outcomes.join() === 'done,done');
    assert.equal(worker.problem, undefined);
    await worker.close();
    assert.equal(handler.mock.callCount(), 2);
    assert.deepEqual(link.requests('XACK|XNACK'), []);
});

test('closing gives a waiting job back', async t => {
    const {link, outcomes, newWorker} = scripted(t);
    link.always('MULTI', FULL);
    link.deliver('1-0');
    const worker = await newWorker().start(followUp);
    await link.waitFor('MULTI');
    await worker.close();
    assert.deepEqual(link.requests('XACK|XNACK'), [RELEASED]);
    assert.deepEqual(outcomes, ['postponed']);
});

test('a final refusal fails a waiting job', async t => {
    const {link, reportsOf} = scripted(t);
    link.always('MULTI', new JobsError('ERR too many'));
    link.once('MULTI', FULL);
    const reports = await reportsOf(followUp);
    assert.match(reports[2], /XNACK mail workers FAIL REASON .*ERR too many/);
});

for (const [bytes, most] of [
    [0, 1000],
    [2 ** 20, 64],
]) {
    test(`${most} waiting jobs of ${bytes} bytes stop only their queue`, async t => {
        const {link, jobs, mail} = scripted(t);
        const handler = t.mock.fn(followUp);
        const value = 'x'.repeat(bytes);
        const ids = Array.from({length: 1000}, (_, n) => `${n}-0`);
        link.always('MULTI', FULL);
        link.always('XCLAIM', ids);
        link.always('XREADGROUP .* STREAMS mail', () => delivery('mail', `${handler.mock.callCount()}-0`, value));
        await jobs.worker([mail, jobs.queue('other')]).start(handler);
        // On a busy machine, all of the jobs together can outlast one wait.
        for (let count = 1; count <= most; count++) {
            await until(() => handler.mock.callCount() >= count);
        }
        await link.waitFor('XREADGROUP .* STREAMS other >$');
        assert.equal(handler.mock.callCount(), most);
    });
}

test('only what no node accepts is refused', () => {
    const many = Job.of(FIELDS);
    for (let i = 0; i < 19_999; i++) {
        many.followUp('mail', FIELDS);
    }
    assert.throws(() => many.followUp('mail', FIELDS), /20,000 commands/);
    const large = Job.of(FIELDS);
    large.followUp('mail', {a: new Uint8Array((10 << 20) - 100)});
    assert.throws(() => large.followUp('mail', FIELDS), /10 MiB/);
    assert.equal(large.followUps.length, 1);
});
