'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobRouter, JobsError} = require('../src/index.js');
const {fail, IMPORT, REPORTS, retrying, TYPED} = require('../test-support/retries.js');
const {delivery, LOST_REPLY, opened, until, wait} = require('../test-support/scripted-link.js');

const ACKNOWLEDGED = 'XACK mail:dead on-dead:workers 1-0';
const DEAD_GROUP = 'MULTI XQUEUE OPEN mail GROUP workers ONDEAD';
const DEAD_READ = 'XREADGROUP GROUP on-dead';
const NO_GROUP = new JobsError('NOGROUP no');
const NO_RIGHT = new JobsError('NOPERM no');

for (const id of ['7-0', '9:k']) {
    test(`onDead gets the job ${id} as its handler had it, and only acknowledges the letter`, async t => {
        const {link, newWorker, deliverLetter, outcomes} = retrying(t);
        deliverLetter(id === '9:k' ? ['job-serial', '9', 'job-key', 'k', ...TYPED] : TYPED);
        const onDead = t.mock.fn((/** @type {api.DeadJob} */ job) => {
            job.setProgress(1);
            job.setResult(1);
        });
        await newWorker({onDead}).start(fail);
        assert.equal(await link.waitFor(REPORTS), ACKNOWLEDGED);
        const [job] = onDead.mock.calls[0].arguments;
        assert.deepEqual([job.queue, job.id, ...Object.keys(job.fields)], ['mail', id, 'job-type', 'data']);
        assert.deepEqual(job.death, {queue: 'mail', id: '7-0', attempts: 3, reason: 'boom'});
        assert.deepEqual(outcomes, []);
    });
}

for (const origin of ['import other workers', 'import mail others', 'export mail workers']) {
    test(`a letter of ${origin} is skipped, also by middleware`, async t => {
        const [type, stream, group] = origin.split(' ');
        const {link, newWorker, deliverLetter} = retrying(t, {run: fail});
        deliverLetter(['job-type', type], stream, group);
        await newWorker({onDead: new JobRouter().on(IMPORT, fail)}).start(fail);
        assert.equal(await link.waitFor(REPORTS), ACKNOWLEDGED);
    });
}

test('a call stores its follow-ups with the acknowledgment of the letter', async t => {
    const {link, newWorker, deliverLetter} = retrying(t);
    deliverLetter();
    await newWorker({onDead: job => job.followUp('mail', {})}).start(fail);
    assert.match(await link.waitFor(REPORTS), /^MULTI XACK mail:dead on-dead:workers IFOWNER c. 1-0; XADD mail /);
});

test("the tenth call is logged when it exceeds its route's time limit", async t => {
    const {link, newWorker, deliverLetter, setAttempt, logged} = retrying(t);
    setAttempt(10);
    deliverLetter();
    await newWorker({onDead: new JobRouter().otherwise(wait, {timeLimit: 1})}).start(fail);
    assert.equal(await link.waitFor(REPORTS), ACKNOWLEDGED);
    assert.match(logged.join(), /given up dead job 7-0 of 'mail', and the letter 1-0 stays/);
});

test('a letter uses no call if its number is unknown', async t => {
    const {link, newWorker, deliverLetter} = retrying(t);
    link.once('XPENDING', NO_RIGHT);
    deliverLetter();
    await newWorker({onDead: fail}).start(fail);
    assert.match(await link.waitFor(REPORTS), /SILENT DELAY 1000/);
});

test('a handler that closes its worker waits for a call', async t => {
    const {link, newWorker, deliver, deliverLetter} = retrying(t);
    const onDead = t.mock.fn(wait);
    const reports = Promise.withResolvers();
    const worker = newWorker({onDead, gracePeriod: 200});
    deliverLetter();
    await worker.start(() => worker.close().then(() => reports.resolve(link.requests(REPORTS))));
    await until(() => onDead.mock.callCount() > 0);
    deliver();
    assert.match(String(await reports.promise), /^XNACK mail:dead/);
});

test('closing gives even the tenth call back', async t => {
    const {link, newWorker, deliverLetter, setAttempt} = retrying(t);
    setAttempt(10);
    deliverLetter();
    const onDead = t.mock.fn(wait);
    const worker = await newWorker({onDead, gracePeriod: 200}).start(fail);
    await until(() => onDead.mock.callCount() > 0);
    await worker.close();
    assert.match(link.requests(REPORTS).join(), /^XNACK mail:dead on-dead:workers SILENT IFOWNER/);
});

test('no letter is read while the process runs an isolated job', async t => {
    const {link, newWorker, deliverLetter} = retrying(t);
    link.once('XREADGROUP .* ISOLATED', delivery('mail', '2-0'));
    const other = await newWorker().start(wait);
    await link.waitFor('XCLAIM');
    deliverLetter();
    await newWorker({onDead() {}}).start(fail);
    await link.waitForMore('XCLAIM', 3);
    assert.deepEqual(link.requests(DEAD_READ), []);
    await other.close();
    await link.waitFor(ACKNOWLEDGED);
});

test('the group exists before the first job is read, also after an outage', async t => {
    const {link, newWorker} = retrying(t);
    link.always('MULTI', LOST_REPLY);
    await newWorker({onDead: fail}).start(fail);
    await link.waitForMore('MULTI', 2);
    assert.deepEqual(link.requests('XREADGROUP'), []);
    assert.equal(link.requests('MULTI')[2], `${DEAD_GROUP} $`);
    link.always('MULTI', [opened()]);
    await link.waitFor(DEAD_READ);
});

test('a cluster that is too full for the group still has its jobs run', async t => {
    const {link, newWorker, deliver} = retrying(t);
    link.always('MULTI', new JobsError('OOM full'));
    link.once('XREVRANGE', [['5-0', []]]);
    deliver();
    const worker = await newWorker({onDead: fail}).start(() => {});
    assert.equal(await link.waitFor(REPORTS), 'XACK mail workers 1-0');
    await until(() => worker.problem === 'OOM full');
    assert.equal(link.requests('MULTI')[1], `${DEAD_GROUP} 5-0`);
});

/** @type {[string, unknown, RegExp][]} */
const REFUSALS = [
    [DEAD_GROUP, new JobsError('CONFLICT it has TRIMACKED'), /CONFLICT it has TRIMACKED/],
    ['XACK mail:dead', NO_RIGHT, /needs consume on mail:dead/],
];
for (const [request, reply, message] of REFUSALS) {
    test(`the start fails with ${message}`, async t => {
        const {link, newWorker} = retrying(t);
        link.always(request, reply);
        await assert.rejects(newWorker({onDead: fail}).start(fail), message);
        assert.deepEqual(link.requests('XREADGROUP'), []);
    });
}

for (const request of ['XACK .* 1-0', 'XCLAIM', DEAD_READ]) {
    test(`the calls continue after a refusal of ${request}`, async t => {
        const {link, newWorker, deliverLetter} = retrying(t);
        deliverLetter();
        link.once(request, NO_RIGHT);
        const worker = await newWorker({onDead: () => link.waitFor('XCLAIM')}).start(fail);
        await link.waitFor(REPORTS);
        deliverLetter();
        await until(() => link.requests(REPORTS).length === 2 && worker.state === 'running');
    });
}

test('a later refusal is only a problem, and a deleted group is created again at 0', async t => {
    const {link, newWorker, deliver} = retrying(t);
    const worker = await newWorker({onDead: fail}).start(() => {});
    await link.waitFor(DEAD_READ);
    link.always('MULTI', NO_RIGHT);
    link.once(DEAD_READ, NO_GROUP);
    await until(() => worker.problem === 'NOPERM no');
    deliver();
    assert.equal(await link.waitFor(REPORTS), 'XACK mail workers 1-0');
    assert.equal(worker.state, 'waiting');
    assert.equal(link.requests('MULTI').at(-1), `${DEAD_GROUP} 0`);
});
