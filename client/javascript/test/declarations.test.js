// Shows what a declaration sends, and how its reply is reported. The daemon's tests cover the rules.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError} = require('quorumlog');
const {FIELDS, LOST_REPLY, opened, scripted} = require('../test-support/scripted-link.js');

const ABORTED = 'EXECABORT Transaction discarded because of: ';

/** @param {string} words */
const declaration = words => `MULTI XQUEUE ${words} SCHEDULED 1`;

test('only the given options are sent', async t => {
    const {link, jobs} = scripted(t);
    await jobs.declare('mail');
    await jobs.declare('mail', {group: 'g', timeout: 1, backoff: 2, attempts: 3, keepDead: 0, update: true});
    await jobs.declare('mail', {maxInFlight: 1, strictOrder: false, rate: {jobs: 5, per: 6000}, keepEnded: 7});
    await jobs.declare('mail', {orderBy: 'user', tracked: true, keepResults: 8});
    const expected = [
        'DECLARE mail',
        'UPDATE mail GROUP g REDELIVER 1 BACKOFF 2 MAXDELIVER 3 KEEPLAST 0',
        'DECLARE mail MAXPENDING 1 UNORDERED 1 TRIMACKED 7 RATE 5 RATE-MS 6000',
        'DECLARE mail ORDERBY user TRACKED 1 JOBS-MAXAGE 8',
    ];
    assert.deepEqual(link.requests(''), expected.map(declaration));
});

test('each difference is logged', async t => {
    const {link, jobs, logged} = scripted(t);
    const changed = ['changed redeliver off 9', 'changed orderby off user', 'changed tracked off 1'];
    const rows = [...changed, 'kept maxdeliver 5 8', 'kept rate 1 2'].map(row => row.split(' '));
    link.always('MULTI', [['commands', [], 'differences', rows]]);
    await jobs.declare('mail', {attempts: 8});
    const remedy = 'change it with queue create';
    assert.deepEqual(logged, [
        "the queue 'mail' now has timeout=9 ms instead of off",
        "the queue 'mail' now has orderBy=user instead of off",
        "the queue 'mail' now tracks jobs",
        `the queue 'mail' keeps maxdeliver=5, although it is declared with 8; ${remedy}, or with the option update`,
        `the queue 'mail' keeps rate=1, although it is declared with 2; ${remedy}`,
    ]);
});

for (const [reply, kind, message] of [
    [`${ABORTED}CONFLICT another order`, 'other', '^CONFLICT another order$'],
    [`${ABORTED}NOPERM grant manage`, 'forbidden', '^NOPERM grant manage$'],
    ['ERR XQUEUE needs feature level 13', 'other', 'XQUEUE needs feature level 13$'],
]) {
    test(`${reply} is final, and has a remedy`, async t => {
        const {link, jobs} = scripted(t);
        link.once('MULTI', new JobsError(reply));
        await assert.rejects(jobs.declare('mail'), {kind, message: new RegExp(message)});
    });
}

test('an outage is retried', async t => {
    const {link, jobs} = scripted(t);
    link.once('MULTI', LOST_REPLY);
    link.once('MULTI', new JobsError('NOLEADER none'));
    await jobs.declare('mail');
    assert.equal(link.requests('MULTI XQUEUE DECLARE').length, 3);
});

test('a worker does not start on a missing queue, or without a policy', async t => {
    const {link, newWorker} = scripted(t);
    const start = () => newWorker().start(() => {});
    link.always('XQUEUE OPEN mail$', new JobsError('ERR no such key'));
    await assert.rejects(start(), {kind: 'missing', message: /declare the queue, or run: queue create mail/});
    link.always('XQUEUE OPEN mail$', opened('maxdeliver', 0));
    await assert.rejects(start(), /queue create mail --group workers --timeout 30s --attempts 5/);
});

test('wrong options send nothing', async t => {
    const {link, jobs} = scripted(t);
    /** @param {any} options */
    const update = options => jobs.declare('mail', {update: true, ...options});
    await assert.rejects(update({attempts: 0}), /attempts must be a positive whole number/);
    await assert.rejects(update({keepDead: true}), /keepDead must be a number of jobs/);
    await assert.rejects(update({update: 'false'}), /update must be a boolean/);
    assert.deepEqual(link.requests(''), []);
});

test('no lazy declaration hides a later one', async t => {
    const {link, jobs, mail} = scripted(t);
    for (const options of [{}, {orderBy: 'user'}, {}, {orderBy: 'user'}]) {
        jobs.declare('mail', {...options, lazy: true});
    }
    for (const attempts of [8, 8, 9, 8]) {
        jobs.declare('mail', {attempts, update: true, lazy: true});
    }
    await mail.send(FIELDS);
    const updates = [8, 9, 8].map(attempts => `UPDATE mail MAXDELIVER ${attempts}`);
    assert.deepEqual(
        link.requests('MULTI'),
        ['DECLARE mail', 'DECLARE mail ORDERBY user', ...updates].map(declaration),
    );
});
