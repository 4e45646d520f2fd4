'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {setTimeout: sleep} = require('node:timers/promises');
const {JobsError} = require('../src/index.js');
const {delivery, FIELDS, opened, RELEASED, scripted, wait} = require('../test-support/scripted-link.js');

const OUTAGE = new JobsError('NOLEADER none');

test('under a limit, a job that cannot be renewed is given back', async t => {
    const {link, logged, reportsOf} = scripted(t);
    link.policy('maxpending', 5);
    link.always('XCLAIM', OUTAGE);
    assert.deepEqual(await reportsOf(wait), [RELEASED]);
    assert.match(logged.join(), /could not be renewed.*is given back/);
});

test('without a limit, an outage cancels nothing', async t => {
    const {link, jobs, mail} = scripted(t);
    link.always('XQUEUE OPEN other', opened('redeliver', 300, 'maxpending', 5));
    link.always('XCLAIM', OUTAGE);
    link.once('XREADGROUP', delivery('other', '2-0'));
    link.deliver('1-0');
    await jobs.worker([mail, jobs.queue('other')], {concurrency: 2, gracePeriod: 0}).start(wait);
    await link.waitFor('XNACK other');
    assert.deepEqual(link.requests('XNACK mail'), []);
});

test('a handler that has blocked the event loop keeps a job that it still owns', async t => {
    const {link, reportsOf} = scripted(t);
    link.policy('maxpending', 5, 'redeliver', 600);
    link.always('XCLAIM', () => sleep(5, ['1-0']));
    const reports = await reportsOf(async job => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
        await link.waitForMore('XCLAIM', 2);
        job.signal.throwIfAborted();
    });
    assert.deepEqual(reports, ['XACK mail workers IFOWNER c1 1-0']);
});

test('closing waits for the calls in flight', async t => {
    const {link, jobs, mail} = scripted(t);
    link.always('XADD', () => sleep(5, '1-0'));
    for (let i = 0; i < 200; i++) {
        void mail.send(FIELDS);
    }
    void mail.repeat('k', {every: 1000}, FIELDS);
    await jobs.close();
    assert.equal(link.requests('XADD').length, 201);

    link.always('XCANCEL', 1);
    link.once('XCANCEL', OUTAGE);
    void mail.cancel('k');
    await jobs.close();
    assert.equal(link.requests('XCANCEL').length, 2);
});

test('failWhenHung needs a time limit', async t => {
    await assert.rejects(scripted(t).newWorker({failWhenHung: true}).start(wait), /time limit/);
});
