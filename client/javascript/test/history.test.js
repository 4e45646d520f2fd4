'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError, Postpone, Reject, TestJobs} = require('quorumlog');
const {FIELDS, LOST_REPLY, record, scripted} = require('../test-support/scripted-link.js');

const TOO_LOW = new JobsError('ERR the cluster is at feature level 11, but this needs level 12');
const RULE = ['state', 'scheduled', 'position', 'scheduled:5-0', 'next-run', 9000];

/** @param {import('node:test').TestContext} t */
function tracked(t) {
    const client = scripted(t);
    const {link} = client;
    link.always('XINFO CONFIG mail$', ['idmp-duration', 100, 'idmp-maxsize', 2, 'jobs-group', 'tracking']);
    link.always('XJOBADD', [2, '7']);
    link.always('XJOBGET', [record('ready')]);
    link.always('XJOBCANCEL|XJOBRETRY', [1, 'ready']);
    link.always('MULTI', [[1, 'retrying'], 0]);

    async function changeByKey() {
        await client.mail.submit(FIELDS, {key: 'k', replace: true});
        assert.equal(await client.mail.cancel('k'), true);
        assert.equal(await client.mail.job('k').cancel('ready'), true);
        const requests = link.requests('XJOBADD|XJOBCANCEL|MULTI');
        return requests.map(request => request.replace(/ IDMP.*|; XCANCEL.*/, ''));
    }

    return {...client, changeByKey};
}

/** @param {import('node:test').TestContext} t */
function recurring(t, time = 'every 1h skip-if-waiting') {
    const client = tracked(t);
    client.link.always('XJOBGET .*key:k', [['state', 'untracked']]);
    client.link.always('XINFO SCHEDULED mail:scheduled KEY k$', [['5-0', 9000]]);
    client.link.always('XJOBGET mail FULL scheduled:5-0', [
        [...RULE, 'message', ['5-0', ['job-at', time, 'job-key', 'k']]],
    ]);
    return client;
}

const FORMS = [
    'XJOBADD mail k REPLACE RETRYING',
    'MULTI XJOBCANCEL mail key:k EARLIER',
    'XJOBCANCEL mail 7:k EARLIER ready',
];

test('failures are read from the right group, and a timed-out one has no error', async t => {
    const {link, jobs, mail} = tracked(t);
    const common = ['worker', 'w', 'ended', 2000, 'timed-out'];
    const reported = ['attempt', 2, ...common, 0, 'started', 1000, 'error', 'boom', 'stack', 'E\n    at f'];
    link.always('XINFO FAILURES', [['attempt', 1, ...common, 1], reported]);
    const [crash, failure] = JSON.parse(JSON.stringify(await mail.failures('1-0')));
    const [startedAt, endedAt] = [1000, 2000].map(time => new Date(time).toISOString());
    assert.deepEqual(crash, {attempt: 1, worker: 'w', endedAt, timedOut: true});
    const error = {error: 'boom', errorClass: 'E', stack: 'E\n    at f'};
    assert.deepEqual(failure, {attempt: 2, worker: 'w', startedAt, endedAt, timedOut: false, ...error});
    await jobs.queue('mail', 'audit').failures('1-0');
    await jobs.queue('mail', 'audit').failures('7:k');
    await jobs.queue('plain').failures('1-0');
    const asked = link.requests('XINFO FAILURES').map(request => request.slice('XINFO FAILURES '.length));
    assert.deepEqual(asked, ['mail tracking 1-0', 'mail audit 1-0', 'mail tracking 7:k', 'plain workers 1-0']);
});

test('failures name the right that they lack', async t => {
    const {link, mail} = tracked(t);
    link.always('XINFO FAILURES', new JobsError('NOPERM no'));
    await assert.rejects(mail.failures('1-0'), /grant the right read=mail/);
});

test('workers are the consumers that were seen within 30 seconds', async t => {
    const {link, mail} = scripted(t);
    const consumers = Object.entries({b: 0, gone: 30_000, a: 29_999});
    link.always(
        'XINFO CONSUMERS mail workers',
        consumers.map(([name, idle], n) => ['name', name, 'pending', n, 'idle', idle]),
    );
    assert.deepEqual(await mail.workers(), [
        {name: 'a', running: 2},
        {name: 'b', running: 0},
    ]);
});

test('replace and cancel by key reach earlier jobs, and an ID does not', async t => {
    const {link, mail, logged, changeByKey} = tracked(t);
    assert.deepEqual(await changeByKey(), FORMS);
    link.once('XJOBGET mail key:7:k', [['state', 'unknown']]);
    await mail.job('7:k').cancel('ready');
    await mail.jobById('7:k').cancel('ready');
    assert.deepEqual(link.requests('XJOBCANCEL').slice(1), Array(2).fill('XJOBCANCEL mail 7:k ready'));
    await mail.submitAll([{fields: FIELDS, key: 'k', replace: true}]);
    link.always('MULTI', Array(2).fill([1, '7']));
    await mail.submitAll([
        {fields: FIELDS, key: 'k'},
        {fields: FIELDS, key: 'l', replace: true},
    ]);
    assert.match(String(link.requests('MULTI').at(-1)), /XJOBADD mail k IDMP .*XJOBADD mail l REPLACE RETRYING/);
    assert.deepEqual(logged, []);
});

test('a refusal for the level keeps its text, and is not repeated', async t => {
    const {link, mail} = tracked(t);
    const changes = 'XJOBADD|XJOBCANCEL|MULTI';
    link.always(changes, TOO_LOW);
    const calls = [mail.submit(FIELDS, {key: 'k', replace: true}), mail.cancel('k'), mail.job('k').cancel()];
    await Promise.all(calls.map(call => assert.rejects(call, /needs level 12/)));
    assert.equal(link.requests(changes).length, 3);
});

test('a replacement is not overtaken by a later submission', async t => {
    const {link, mail} = tracked(t);
    await Promise.all([mail.submit(FIELDS, {key: 'a', replace: true}), mail.submit(FIELDS, {key: 'b'})]);
    assert.match(link.requests('XJOBADD').join(), /^XJOBADD mail a .*XJOBADD mail b /);
});

test("after a lost reply, the latest job's state does not tell whether an earlier one was canceled", async t => {
    const {link, mail} = tracked(t);
    link.always('XJOBCANCEL', [0, 'done']);
    link.once('XJOBCANCEL', LOST_REPLY);
    assert.equal(await mail.job('k').cancel(), null);
    assert.equal(await mail.job('k').cancel(), false);
    assert.equal(link.requests('XJOBCANCEL mail 7:k EARLIER').length, 3);
    link.always('XJOBGET', [['state', 'unknown']]);
    link.once('XJOBCANCEL', LOST_REPLY);
    assert.equal(await mail.job('k').cancel(), null);
    assert.equal(link.requests('XJOBCANCEL mail key:k EARLIER').length, 1);
});

test('a rule has a status and runs now, also if it is registered again meanwhile', async t => {
    const {link, mail} = recurring(t);
    link.once('XJOBGET mail FULL scheduled:5-0', [['state', 'unknown']]);
    const {state, key, nextRun} = await mail.job('k').status();
    assert.deepEqual({state, key, nextRun}, {state: 'scheduled', key: 'k', nextRun: new Date(9000)});
    link.once('XJOBRETRY', [0, 'unknown']);
    assert.equal(await mail.job('k').retry(), true);
    link.once('XJOBRETRY', [0, 'overlap']);
    assert.equal(await mail.job('k').retry(), false);
    link.once('XJOBRETRY', LOST_REPLY);
    assert.equal(await mail.job('k').retry(), null);
    assert.deepEqual(link.requests('XJOBRETRY'), Array(4).fill('XJOBRETRY mail scheduled:5-0 NOW'));
});

test('without the right, a rule is refused like any untracked key', async t => {
    const {link, mail} = recurring(t);
    link.always('XINFO SCHEDULED', new JobsError('NOPERM no'));
    await assert.rejects(mail.job('k').retry(), {name: 'JobRefused', reason: 'untracked'});
    await assert.rejects(mail.job('k').status(), {kind: 'other', message: /grant read=mail:scheduled/});
    assert.deepEqual(link.requests('XJOBRETRY'), []);
});

test('the test client keeps the newest 20 failures with their stacks, and names its workers', async () => {
    const jobs = new TestJobs({logger: {info() {}, warn() {}, error() {}}});
    const mail = await jobs.declare('mail', {attempts: 30, tracked: true});
    const handle = await mail.submit({});
    /** @type {unknown[]} */
    const seen = [];
    await (await jobs.worker(mail).start(() => {})).close();
    await jobs.worker(mail, {retry: {attempts: 25, delay: 1}}).start(async function send(job) {
        seen.push([await job.lastProgress(), (await handle.status()).maxAttempts, await mail.workers()]);
        job.setProgress(seen.length);
        throw seen.length === 24 ? new Postpone(1) : new RangeError('boom');
    });
    await jobs.runWorker(mail);
    const workers = [{name: 'test-2', running: 1}];
    assert.deepEqual(seen.slice(0, 2), [
        [undefined, 30, workers],
        [1, 25, workers],
    ]);
    const failures = await handle.failures();
    assert.deepEqual(
        failures.map(({attempt}) => attempt),
        Array.from({length: 20}, (_, n) => n + 6),
    );
    assert.match(`${failures[0].worker} ${failures[0].stack}`, /^test-2 RangeError\n {4}at \S*send /);
    jobs.clear();
    assert.deepEqual(await mail.failures('0-1'), []);
});

test('onResult of the test client sees the job as its report has left it', async () => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {tracked: true});
    const handle = await mail.submit({});
    const errors = [new Postpone(60_000), new Error('boom'), new Reject('no')];
    /** @type {unknown[]} */
    const seen = [];
    async function onResult() {
        const {state, attempts, error, nextRun} = await handle.status();
        seen.push([state, attempts, Boolean(error), Boolean(nextRun), (await mail.counts()).retrying]);
        assert.deepEqual(await mail.workers(), [{name: 'test-1', running: 0}]);
    }
    await jobs.worker(mail, {onResult}).start(async () => {
        assert.equal((await handle.status()).error, undefined);
        throw errors[seen.length];
    });
    await jobs.runWorker(mail);
    assert.deepEqual(seen, [
        ['retrying', 0, false, true, 1],
        ['retrying', 1, true, true, 1],
        ['dead', 2, true, false, 0],
    ]);
});

test('changes reach a job of the test client that waits for its retry', async () => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {tracked: true});
    const handle = await mail.submit({}, {key: 'k'});
    const changes = [
        async () => assert.equal(await handle.retry(), true),
        async () => assert.equal((await mail.submit({}, {key: 'k', replace: true})).added, false),
        async () => {
            assert.equal((await mail.submit({}, {key: 'k', until: 'started'})).added, true);
            assert.equal(await mail.cancel('k'), true);
        },
    ];
    await jobs.worker(mail, {onResult: () => changes.shift()?.()}).start(() => Promise.reject(new Error('boom')));
    const attempts = (await jobs.runWorker(mail)).map(({attempt}) => attempt);
    assert.deepEqual([attempts, (await handle.status()).state], [[1, 2, 1], 'canceled']);
});

test('a superseded job of the test client is neither retried nor dead', async t => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {tracked: true});
    const errors = [new Error('boom'), new Postpone(1000), new Reject('broken')];
    const onDead = t.mock.fn();
    await mail.submit({}, {key: 'k'});
    await jobs.worker(mail, {onDead}).start(async () => {
        if (errors.length > 0) {
            await mail.submit({}, {key: 'k', replace: true});
            throw errors.pop();
        }
    });
    const attempts = (await jobs.runWorker(mail)).map(({attempt, delay}) => [attempt, delay]);
    assert.deepEqual(attempts, Array(4).fill([1, undefined]));
    assert.equal(onDead.mock.callCount(), 0);
});

test('the test client trims a dead job only after onDead, and follows the overlap of a rule', async () => {
    const jobs = new TestJobs();
    const mail = await jobs.declare('mail', {attempts: 1, keepDead: 0, tracked: true});
    await mail.repeat('all', {every: 1000, overlap: 'allow'}, {});
    await mail.repeat('one', {every: 1000, overlap: 'skip-if-unfinished'}, {});
    const retry = (/** @type {string} */ key) => mail.job(key).retry();
    assert.deepEqual([await retry('all'), await retry('all'), await retry('one')], [true, true, true]);
    /** @type {unknown[]} */
    const seen = [];
    const onDead = async () => seen.push((await mail.counts()).dead);
    await jobs.worker(mail, {onDead}).start(async job => {
        seen.push(job.key === 'one' ? await retry('one') : job.key);
        throw new Error('boom');
    });
    await jobs.runWorker(mail);
    assert.deepEqual([seen, (await mail.counts()).dead], [['all', 1, 'all', 1, false, 1], 0]);
});
