// A worker's reads, reports and renewals.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError, Postpone, Reject, Retry} = require('../src/index.js');
const {delivery, FIELDS, LOST_REPLY, REPORTS, scripted, until, wait} = require('../test-support/scripted-link.js');

test('a success is acknowledged', async t => {
    const {link, reportsOf} = scripted(t);
    assert.deepEqual(await reportsOf(() => {}), ['XACK mail workers 1-0']);
    assert.deepEqual(link.requests('XGROUP'), ['XGROUP DELCONSUMER mail workers c1']);
});

test('under a limit, only the owner acknowledges', async t => {
    const {link, reportsOf} = scripted(t);
    link.policy('maxpending', 5, 'redeliver', 60_000);
    assert.deepEqual(await reportsOf(() => {}), ['XACK mail workers IFOWNER c1 1-0']);
});

for (const [error, words] of [
    [new Error('boom'), 'FAIL REASON Error: boom'],
    [undefined, 'FAIL REASON undefined'],
    [new Retry(1500, 'busy'), 'FAIL DELAY 1500 REASON busy'],
    [new Retry(-1, 'busy'), 'FAIL DELAY 0 REASON busy'],
    [new Postpone(2250), 'SILENT DELAY 2250'],
    [new Reject('never'), 'FATAL REASON never'],
]) {
    test(`a failure is not acknowledged: ${words}`, async t => {
        const reports = await scripted(t).reportsOf(() => Promise.reject(error));
        assert.deepEqual(reports, [`XNACK mail workers ${words} IFOWNER c1 IDS 1 1-0`]);
    });
}

test('follow-ups share a transaction with the acknowledgment', async t => {
    const {link, outcomes, reportsOf} = scripted(t);
    link.always('MULTI', new JobsError('CONFLICT not the owner'));
    link.once('MULTI', LOST_REPLY);
    const addition = 'XADD mail:scheduled NOMKSTREAM NOKEY * to ada job-at +1s500ms';
    const transaction = `MULTI XACK mail workers IFOWNER c1 1-0; ${addition}`;
    assert.deepEqual(await reportsOf(job => job.followUp('mail', FIELDS, {delay: 1500})), [transaction, transaction]);
    assert.deepEqual(outcomes, ['unknown']);
});

test('a lost job is canceled and not reported', async t => {
    const {link, outcomes, reportsOf} = scripted(t);
    link.always('XCLAIM', []);
    assert.deepEqual(await reportsOf(wait), []);
    assert.deepEqual(link.requests('XCLAIM'), ['XCLAIM mail workers c1 0 1-0 JUSTID IFOWNER c1']);
    assert.deepEqual(outcomes, ['lost']);
});

test('a report without a reply is repeated, and retires the name', async t => {
    const {link, newWorker} = scripted(t);
    link.once('XNACK', LOST_REPLY);
    link.deliver('1-0');
    const worker = await newWorker().start(() => Promise.reject(new Reject('never')));
    await link.waitFor('XREADGROUP GROUP workers c2');
    await worker.close();
    const report = 'XNACK mail workers FATAL REASON never IFOWNER c1 IDS 1 1-0';
    assert.deepEqual(link.requests(REPORTS), [report, report]);
});

test('after a lost read, only unknown jobs are released', async t => {
    const {link, newWorker} = scripted(t);
    link.once('XPENDING', [['1-0'], ['2-0']]);
    link.once('XREADGROUP .*BLOCK', LOST_REPLY);
    link.deliver('1-0');
    await newWorker({concurrency: 2}).start(wait);
    const read = await link.waitFor('XREADGROUP GROUP workers c2 MAXCOUNT');
    assert.equal(read, 'XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >');
    assert.deepEqual(link.requests(REPORTS), ['XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0']);
    assert.deepEqual(link.requests('XGROUP'), []);
});

test('a full cluster delays a report, but not the reads', async t => {
    const {link, newWorker} = scripted(t);
    link.always('XACK', new JobsError('OOM the table is full'));
    link.deliver('1-0');
    const worker = await newWorker().start(() => {});
    await until(() => worker.state === 'waiting');
    await link.waitForMore('XREADGROUP', 3);
    link.always('XACK', 1);
    await worker.close();
    assert.equal(worker.state, 'stopped');
});

test('closing releases a job that stops', async t => {
    const {link, newWorker} = scripted(t);
    link.deliver('1-0');
    const worker = await newWorker().start(wait);
    await link.waitFor('XCLAIM');
    await worker.close();
    assert.deepEqual(link.requests(REPORTS), ['XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0']);
});

test('run ends with the kind of its cause', async t => {
    const {link, newWorker} = scripted(t);
    link.always('XREADGROUP', new JobsError('NOGROUP no such group'));
    await assert.rejects(newWorker().run(wait), {kind: 'missing'});
});

test('a process runs one isolated job at a time', async t => {
    const {link, newWorker} = scripted(t);
    link.once('XREADGROUP .* ISOLATED', delivery('mail', '1-0'));
    const first = await newWorker({concurrency: 2}).start(wait);
    await link.waitFor('XREADGROUP .* MAXCOUNT 1 BLOCK 100 ');
    await newWorker().start(wait);
    await link.waitFor('XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >');
    assert.deepEqual(link.requests('.* ISOLATED'), ['XREADGROUP GROUP workers c1 ISOLATED STREAMS mail >']);
    await first.close();
    await link.waitFor('XREADGROUP GROUP workers c2 ISOLATED');
});

test('an idle worker asks for an isolated job once per second', async t => {
    const {link, newWorker} = scripted(t);
    const start = performance.now();
    await newWorker().start(wait);
    await link.waitForMore('XREADGROUP', 20);
    assert.ok(link.requests('.* ISOLATED').length < 2 + (performance.now() - start) / 1000);
});
