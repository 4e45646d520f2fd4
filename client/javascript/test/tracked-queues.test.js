'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError} = require('quorumlog');
const {FIELDS, LOST_REPLY, record, scripted} = require('../test-support/scripted-link.js');
const {collect} = require('../test-support/tracked-cases.js');

const TRACKED = ['idmp-duration', 100, 'idmp-maxsize', 2, 'jobs-group', 'workers', 'jobs-maxage', 5];

const ID = '1798931365842000:k';

test('a second lazy declaration adds tracking', async t => {
    const {link, jobs} = scripted(t);
    jobs.declare('mail', {lazy: true});
    await jobs.declare('mail', {lazy: true, tracked: true}).send(FIELDS);
    assert.equal(link.requests('MULTI XQUEUE DECLARE mail TRACKED 1').length, 1);
});

test('a submission is repeated under the same key and ID', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBADD', [2, '7']);
    link.once('XJOBADD', LOST_REPLY);
    const handle = await mail.submit(FIELDS, {key: 'k', replace: true, delay: 1000});
    const [first, second] = link.requests('XJOBADD');
    assert.match(first, /^XJOBADD mail k REPLACE RETRYING AT \+1s IDMP \S+ 1 FIELDS to ada$/);
    assert.deepEqual([second, handle.id, handle.added], [first, '7:k', false]);
    assert.deepEqual(link.requests('.*mail:scheduled'), []);
});

test('a bulk submission that fails midway has the IDs of its jobs', async t => {
    const {link, mail} = scripted(t);
    link.always('MULTI', Array(2).fill([1, '7']));
    link.always('XJOBADD', new JobsError('TOOBIG no'));
    const sent = mail.submitAll([...'abcde'].map(key => ({fields: FIELDS, key})));
    await assert.rejects(sent, {name: 'SendError', added: ['7:a', '7:b', '7:c', '7:d'], uncertain: 0});
});

test('submissions that wait for room hold up no plain send', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBADD', () => (link.requests('XADD').length > 0 ? [1, '7'] : new JobsError('OOM no room')));
    await Promise.all([...Array.from({length: 100}, () => mail.submit(FIELDS)), mail.send(FIELDS)]);
});

for (const [reply, kind, remedy] of [
    ['NOGROUP no', 'missing', 'queue create mail --tracked'],
    ['NOPERM no', 'forbidden', 'grant the right \\w+=mail, or the role'],
]) {
    test(`every call adds a remedy to ${reply}`, async t => {
        const {link, mail} = scripted(t);
        link.always('XJOB', new JobsError(reply));
        const job = mail.jobById('7:k');
        const calls = [mail.submit({}), job.status(), job.wait(), job.cancel(), job.retry(), mail.retryAll('dead')];
        await Promise.all(calls.map(call => assert.rejects(call, {kind, message: new RegExp(remedy)})));
    });
}

test('after a lost reply, cancel is repeated by ID, and retry is not repeated', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBGET mail key:k', [record('ready')]);
    for (const [state, answer] of Object.entries({canceled: null, unknown: null, done: false})) {
        link.once('XJOBCANCEL mail 7:k', [0, state]);
        link.once('XJOBCANCEL mail 7:k', LOST_REPLY);
        assert.equal(await mail.jobById('7:k').cancel(), answer);
    }
    link.once('XJOBRETRY', LOST_REPLY);
    link.once('XJOBRETRY', new JobsError('NOLEADER none'));
    assert.equal(await mail.job('k').retry(), null);
    assert.equal(link.requests('XJOBRETRY mail 7:k').length, 2);
});

test('only an untracked queue cancels a key that was cut inside a character', async t => {
    const {link, jobs, mail} = scripted(t);
    const cut = 'post-\u{1F600}'.slice(0, -1);
    link.always('XINFO CONFIG mail$', TRACKED);
    link.always('XINFO CONFIG plain:scheduled', ['replaceby', 'job-key']);
    link.always('XCANCEL', 1);
    await assert.rejects(mail.cancel(cut), /well-formed/);
    assert.deepEqual(link.requests('XCANCEL|MULTI'), []);
    assert.equal(await jobs.queue('plain').cancel(cut), true);
});

test("a queue's cancel notices tracking within a second, and at once after a submission", async t => {
    const {link, mail} = scripted(t);
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    link.always('XCANCEL', 0);
    link.always('XJOBADD', [1, '7']);
    link.always('MULTI XJOBCANCEL mail key:k EARLIER; XCANCEL mail:scheduled k', [[1, 'ready'], 0]);
    assert.equal(await mail.cancel('k'), false);
    await mail.submit(FIELDS);
    assert.equal(await mail.cancel('k'), true);
    now += 1000;
    link.always('XINFO CONFIG mail$', new JobsError('NOPERM no'));
    assert.equal(await mail.cancel('k'), false);
    now += 1000;
    link.always('XINFO CONFIG mail$', TRACKED);
    assert.equal(await mail.cancel('k'), true);
    link.always('MULTI', new JobsError('EXECABORT Transaction discarded because of: NOGROUP no'));
    assert.equal(await mail.cancel('k'), false);
});

test('a listing is lazy, and continues after an empty page and an outage', async t => {
    const {link, mail} = scripted(t);
    link.once('XJOBLIST mail 0', ['a', [record('ready', 1, [])]]);
    link.once('XJOBLIST mail a', ['b', []]);
    link.once('XJOBLIST mail b', ['0', [record('dead', 2, ['to', 'ada', 'dead-letter-deliveries', '3'])]]);
    link.once('XJOBLIST mail b', LOST_REPLY);
    const listing = mail.listJobs();
    assert.deepEqual(link.requests(''), []);
    const [ready, dead] = await collect(listing);
    assert.deepEqual([ready.id, dead.handle.id, dead.attempts, Object.keys(dead.fields)], ['1:k', '2:k', 3, ['to']]);
});

test('a bulk action stops at the job that was newest, and tells how far it got', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBLIST mail 0 1 REV', ['a', []]);
    link.always('XJOBLIST mail a 1 REV', ['b', [record('retrying', 10, [])]]);
    link.always('XJOBLIST mail 0 100', ['c', [8, 9, 10, 11].map(serial => record('retrying', serial, []))]);
    link.always('XJOBRETRY mail \\d+:k retrying$', [1, 'retrying']);
    link.once('XJOBRETRY mail 8:k', LOST_REPLY);
    link.once('XJOBRETRY mail 9:k', [0, 'running']);
    assert.deepEqual(await mail.retryAll('retrying'), {changed: 1, refused: 1, superseded: 0, uncertain: 1});
    assert.equal(link.pipelines.at(-1)?.length, 3);
    link.once('XJOBRETRY mail 9:k', new JobsError('NOPERM no'));
    await assert.rejects(mail.retryAll('retrying'), {kind: 'forbidden', message: /at least 2 jobs/});
});

test('text from another language stays readable, and no field poses as the result', async t => {
    const {link, mail} = scripted(t);
    link.once('XJOBGET', [[...record('running', 7, []), 'progress', 'half']]);
    assert.equal((await mail.job('k').status()).progress, 'half');
    link.once('XJOBGET', [record('done', 7, ['job-result', '/17.csv', 'field:job-result', '1'])]);
    const status = await mail.job('k').status();
    assert.throws(() => status.result(), /resultText/);
    assert.deepEqual([status.resultText(), status.job.text('job-result')], ['/17.csv', '1']);
});

test('the remedy names the right for the whole call, and not for its first command', async t => {
    const {link, mail} = scripted(t);
    link.once('XINFO', new JobsError("NOPERM 'xinfo' without the right read=mail"));
    await assert.rejects(mail.submit(FIELDS), {kind: 'forbidden', message: /the right add=mail/});
    link.always('XQUEUE', new JobsError("NOPERM 'xqueue' without the right read=mail"));
    await assert.rejects(mail.pause(), {kind: 'forbidden', message: /the right manage=mail/});
});

test("only a plain job's ID in place of a key gets a warning, once", async t => {
    const {link, mail, logged} = scripted(t);
    link.always('XJOBGET', [['state', 'unknown']]);
    await mail.job(ID).status();
    await mail.job('k').status();
    assert.equal(logged.length, 0);
    assert.equal(await mail.job('1798931365842-0').retry(), false);
    await mail.job('1798931365842-0').status();
    assert.match(logged.join(), /only a job from submit can be found by its ID/);
    assert.equal(logged.length, 1);
});

/**
 * Scripts a scheduled job with the ID, and no job with that key.
 * @param {import('node:test').TestContext} t
 */
function withId(t) {
    const parts = scripted(t);
    parts.link.always('XINFO CONFIG mail$', ['jobs-group', 'workers']);
    parts.link.always('MULTI', [[0, 'unknown'], 0]);
    parts.link.always('XJOBGET', [['state', 'unknown']]);
    parts.link.always(`XJOBGET mail ${ID}`, [record('scheduled', Number.parseInt(ID))]);
    return parts;
}

test('a usual key costs no lookup by ID', async t => {
    const {link, mail} = withId(t);
    await mail.cancel('17:k');
    await mail.job('k').status();
    link.once('XJOBGET', [record('ready', 7, [])]);
    await mail.job(ID).status();
    assert.deepEqual(link.requests('XJOBGET'), ['XJOBGET mail FULL key:k', `XJOBGET mail FULL key:${ID}`]);
});

test('a wait finds its job by the ID', async t => {
    const {mail} = withId(t);
    await assert.rejects(mail.job(ID).wait(0), (/** @type {any} */ error) => error.status.id === ID);
});

test('after a lost reply, cancel is repeated by the ID, without a warning', async t => {
    const {link, mail, logged} = withId(t);
    link.always(`XJOBCANCEL mail ${ID}`, [0, 'canceled']);
    link.once('XJOBCANCEL', LOST_REPLY);
    assert.equal(await mail.cancel(ID), null);
    assert.deepEqual([...link.requests('MULTI|XCANCEL'), ...logged], []);
});

test('a lost reply for a key does not lead to the ID', async t => {
    const {link, mail} = withId(t);
    link.once('XJOBGET mail key:', [['state', 'untracked']]);
    link.once('MULTI', LOST_REPLY);
    assert.equal(await mail.cancel(ID), null);
    assert.deepEqual(link.requests('XJOBCANCEL'), []);
});

test('after a refused lookup, cancel takes the text as a key', async t => {
    const {link, mail} = withId(t);
    link.always('MULTI', [[0, 'unknown'], 1]);
    for (const code of ['NOPERM', 'NOGROUP']) {
        link.once('XJOBGET', new JobsError(code));
        assert.equal(await mail.cancel(ID), true);
    }
});

test('a user who may not read is not told that an ID names no job', async t => {
    const {link, mail} = withId(t);
    link.always('XJOBGET', new JobsError('NOGROUP'));
    assert.equal(await mail.cancel(ID), false);
    link.always('XJOBGET', new JobsError('NOPERM no'));
    await assert.rejects(mail.cancel(ID), {kind: 'forbidden', message: /read=mail/});
});

test('the remedy for a running job also cancels one that waits', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBCANCEL', [0, 'running']);
    await assert.rejects(mail.jobById('7:k').cancel(), /'scheduled', 'ready', 'retrying', 'running'/);
});

test('a submission names its mode unless that is the default', async t => {
    const {link, mail} = scripted(t);
    link.always('XJOBADD', [1, '7']);
    await mail.submit(FIELDS, {key: 'k', until: 'started'});
    await mail.submit(FIELDS, {key: 'k', until: 'ended'});
    const starts = link.requests('XJOBADD').map(request => request.split(' IDMP')[0]);
    assert.deepEqual(starts, ['XJOBADD mail k UNTIL STARTED', 'XJOBADD mail k']);
});

test('a bulk action spares a later job of the same millisecond', async t => {
    const {link, mail} = scripted(t);
    const [newest, later] = ['queue:5-9', 'queue:5-10'].map(position => ['state', 'ready', 'position', position]);
    link.always('XJOBLIST mail 0 1 REV', ['a', [newest]]);
    link.always('XJOBLIST mail 0 100', ['0', [newest, later]]);
    link.always('XJOBCANCEL', [1, 'ready']);
    await mail.cancelAll('ready');
    assert.deepEqual(link.requests('XJOBCANCEL'), ['XJOBCANCEL mail queue:5-9 ready']);
});

test('reading what a node has dropped throws', async t => {
    const {link, mail} = scripted(t);
    link.once('XJOBGET', [record('done', 7, ['job-result-dropped', '70000', 'job-fields-dropped', '70000'])]);
    const status = await mail.job('k').status();
    assert.throws(() => status.result(), /result did not fit/);
    assert.throws(() => status.fields, /fields .* were dropped/);
});

test('a send with jobId recommends submit', async t => {
    const mail = /** @type {any} */ (scripted(t).mail);
    const fields = {to: 'ada'};
    const calls = {send: [fields], sendAll: [[fields]], sendIn: [5, fields], sendAt: [new Date(), fields]};
    for (const [name, usual] of Object.entries(calls)) {
        await assert.rejects(mail[name](...usual, {jobId: 'k'}), /unknown option 'jobId'; use submit/);
    }
    assert.equal(await mail.send(fields, {jobId: undefined}), '1-0');
});
