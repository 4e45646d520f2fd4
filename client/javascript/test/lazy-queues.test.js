'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError} = require('quorumlog');
const {FIELDS, LOST_REPLY, scripted, until} = require('../test-support/scripted-link.js');

const CREATION = 'MULTI XQUEUE DECLARE mail GROUP lazy MAXDELIVER 7';

/** @param {import('node:test').TestContext} t */
function withLazyQueue(t) {
    const client = scripted(t);
    client.link.always('XCANCEL|XLEN', 1);
    client.link.always('XINFO SCHEDULED', ['0', []]);
    client.link.always('XINFO WAITING', []);
    client.link.always('XJOBADD', [1, '7']);
    client.link.always('XJOBGET', [['state', 'unknown']]);
    assert.equal(client.jobs.declare('mail', {lazy: true, group: 'lazy', attempts: 7}).name, 'mail');
    return client;
}

/** @type {Record<string, (mail: api.Queue, jobs: api.Jobs) => Promise<unknown>>} */
const USES = {
    send: mail => mail.send(FIELDS),
    schedule: mail => mail.schedule('key', 1, FIELDS),
    repeat: mail => mail.repeat('key', {every: 1000}, FIELDS),
    cancel: mail => mail.cancel('key'),
    scheduled: mail => mail.scheduled(1),
    submit: mail => mail.submit(FIELDS),
    status: mail => mail.job('key').status(),
    wait: mail => assert.rejects(mail.job('key').wait(), /unknown/),
    pause: mail => mail.pause(),
    counts: mail => mail.counts(),
    start: (mail, jobs) => jobs.worker(mail).start(() => {}),
    declare: (mail, jobs) => jobs.declare(mail.name),
};
for (const [name, use] of Object.entries(USES)) {
    test(`${name} declares a lazy queue once, through any handle`, async t => {
        const {link, jobs, mail} = withLazyQueue(t);
        assert.deepEqual(link.requests(''), []);
        await Promise.all([use(mail, jobs), use(mail, jobs)]);
        await use(mail, jobs);
        assert.equal(link.requests(CREATION).length, 1);
    });
}

test('a failed declaration adds nothing, and is repeated by the next call', async t => {
    const {link, mail} = withLazyQueue(t);
    link.once(CREATION, new JobsError('NOPERM no'));
    await assert.rejects(mail.send(FIELDS), {kind: 'forbidden', uncertain: 0});
    await mail.send(FIELDS);
    assert.equal(link.requests(CREATION).length, 2);
});

test("a follow-up declares its queue, and that lost reply is not taken for the job's", async t => {
    const {link, jobs, outcomes, reportsOf} = scripted(t);
    link.once('MULTI XQUEUE', LOST_REPLY);
    link.once('MULTI XACK', new JobsError('CONFLICT not the owner'));
    jobs.declare('next', {lazy: true});
    const reports = await reportsOf(job => job.followUp('next', FIELDS));
    assert.match(String(reports), /^(MULTI XQUEUE DECLARE next.*){2}MULTI XACK/);
    assert.deepEqual(outcomes, ['lost']);
});

test('a worker starts during an outage, and declares afterwards', async t => {
    const {link, newWorker} = withLazyQueue(t);
    link.always(CREATION, new JobsError('NOLEADER none'));
    const worker = await newWorker().start(() => {});
    await until(() => worker.state === 'waiting');
    const failures = link.requests(CREATION).length;
    link.policy();
    await link.waitFor('XREADGROUP');
    assert.equal(link.requests(CREATION).length, failures + 1);
});

test('wrong options are refused at once', t => {
    const {jobs} = scripted(t);
    assert.throws(() => jobs.declare('mail', {lazy: true, attempts: 0}), /attempts must be a positive/);
    assert.throws(() => jobs.declare('mail', {lazy: true, keepEnded: -1}), /keepEnded must be a number/);
    assert.throws(() => jobs.declare('mail', {lazy: true, strictOrder: false}), /needs maxInFlight/);
});

test('counts include the dead letters that are not moved yet, and never hide a missing right', async t => {
    const {link, mail} = scripted(t);
    link.policy('deadletter', 'graves');
    link.always('XINFO WAITING mail workers FULL', ['ready', 2, 'in-flight', 3, 'retrying', 4, 'exhausted', 5]);
    link.always('XLEN mail:scheduled', 1);
    link.always('XLEN graves', 10);
    link.once('XLEN', LOST_REPLY);
    assert.deepEqual(await mail.counts(), {scheduled: 1, ready: 2, running: 3, retrying: 4, dead: 15});
    link.once('XLEN', new JobsError('NOPERM no'));
    await assert.rejects(mail.counts(), {kind: 'forbidden'});
});
