'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobsError} = require('quorumlog');
const {FIELDS, scripted} = require('../test-support/scripted-link.js');

const POLICY = 'XGROUP POLICY mail workers';
const FORBIDDEN = new JobsError('NOPERM no');

/** @param {import('node:test').TestContext} t @param {unknown[]} policy */
function existing(t, ...policy) {
    const client = scripted(t);
    client.link.policy('backoff', 1000, 'deadletter', 'graves', ...policy);
    const changes = () => client.link.requests('MULTI').map(request => request.replace(/^MULTI |; XREQUIRE.*/g, ''));
    return {...client, changes};
}

/** @type {[import('quorumlog').QueueOptions, unknown[], string][]} */
const UPDATES = [
    [{attempts: 8}, [], 'REDELIVER 150 BACKOFF 1000 MAXDELIVER 8 DEADLETTER graves'],
    [{timeout: 5000}, [], 'REDELIVER 5000 BACKOFF 5000 MAXDELIVER 5 DEADLETTER graves'],
    [{timeout: 5000}, ['backoff', 0], 'REDELIVER 5000 MAXDELIVER 5 DEADLETTER graves'],
    [
        {backoff: 200},
        ['maxpending', 1, 'unordered', 1],
        'REDELIVER 150 BACKOFF 200 MAXDELIVER 5 DEADLETTER graves MAXPENDING 1 UNORDERED',
    ],
    [
        {attempts: 2},
        ['maxpending', 9, 'orderby', 'to'],
        'REDELIVER 150 BACKOFF 1000 MAXDELIVER 2 DEADLETTER graves MAXPENDING 9 ORDERBY to',
    ],
    [
        {attempts: 2},
        ['redeliver', 0, 'maxdeliver', 0, 'deadletter', ''],
        'REDELIVER 30000 BACKOFF 600000 MAXDELIVER 2 DEADLETTER mail:dead',
    ],
    [{timeout: 200}, ['maxdeliver', 0, 'deadletter', ''], 'REDELIVER 200 BACKOFF 1000'],
    [{attempts: 2}, ['redeliver', 0, 'backoff', 0], 'MAXDELIVER 2 DEADLETTER graves'],
    [{timeout: 200}, ['redeliver', 0, 'backoff', 0], 'REDELIVER 200 MAXDELIVER 5 DEADLETTER graves'],
    [{backoff: 40_000}, ['redeliver', 0, 'backoff', 0], 'REDELIVER 30000 BACKOFF 40000 MAXDELIVER 5 DEADLETTER graves'],
];
for (const [options, policy, expected] of UPDATES) {
    test(`an update to ${JSON.stringify(options)} keeps the rest of [${policy}]`, async t => {
        const {jobs, changes} = existing(t, ...policy);
        await jobs.declare('mail', {...options, update: true});
        assert.deepEqual(changes(), [`${POLICY} ${expected}`]);
    });
}

test('an update logs each change, and sends nothing without one', async t => {
    const {link, jobs, logged, changes} = existing(t);
    link.always('XINFO CONFIG graves', ['keeplast', 3]);
    await jobs.declare('mail', {attempts: 5, timeout: 150, keepDead: 3, update: true});
    assert.deepEqual([changes(), logged], [[], []]);
    await jobs.declare('mail', {attempts: 8, timeout: 200, keepDead: 0, maxInFlight: 2, update: true});
    assert.match(changes()[0], /; XCFGSET graves KEEPLAST 0$/);
    assert.deepEqual(logged, [
        "the queue 'mail' keeps maxpending=off, although it is declared with 2; change it with queue create",
        "the queue 'mail' now has timeout=200 ms instead of 150 ms",
        "the queue 'mail' now has attempts=8 instead of 5",
        "the queue 'mail' now has keepDead=0 instead of 3",
    ]);
});

test('without update, an existing queue only gets warnings that name the option', async t => {
    const {link, jobs, mail, logged, changes} = existing(t);
    await jobs.declare('mail', {attempts: 8, keepDead: 3});
    link.always('XINFO CONFIG graves', FORBIDDEN);
    await jobs.declare('mail', {keepDead: 3});
    await jobs.worker(mail, {retry: {attempts: 8, delay: 1}}).start(() => {});
    assert.deepEqual([changes(), logged.length], [[], 3]);
    logged.forEach(warning => assert.match(warning, /the option update/));
});

test('a new queue gets keepDead', async t => {
    const {link, jobs, logged, changes} = existing(t);
    link.always('XINFO CONFIG mail(:dead)?$', new JobsError('ERR no such key'));
    await jobs.declare('mail', {keepDead: 3});
    assert.match(changes().join(), /^XGROUP CREATE [^,]*; XCFGSET mail:dead KEEPLAST 3; [^,]*$/);
    assert.deepEqual(logged, []);
});

test('an update that is not possible says why', async t => {
    const {link, jobs, logged} = existing(t);
    /** @param {any} options */
    const update = options => jobs.declare('mail', {update: true, ...options});
    await assert.rejects(update({backoff: 100}), /backoff of 100 ms, which is below its timeout of 150 ms/);
    await assert.rejects(update({attempts: 0}), /attempts must be a positive whole number/);
    await assert.rejects(update({keepDead: true}), /keepDead must be a number of jobs/);
    await assert.rejects(update({update: 'false'}), /update must be a boolean/);
    link.always('MULTI', FORBIDDEN);
    await assert.rejects(update({attempts: 8}), {kind: 'forbidden', message: /manage=mail, and add on its dead/});
    await assert.rejects(update({keepDead: 1}), /keepDead needs the right manage on mail and graves/);
    link.always('XINFO GROUPS', [
        ['name', 'a'],
        ['name', 'b'],
    ]);
    await assert.rejects(update({attempts: 8}), /2 consumer groups; name one/);
    link.always('XINFO GROUPS', FORBIDDEN);
    await assert.rejects(update({attempts: 8}), /needs the right manage=mail/);
    await update({});
    assert.doesNotMatch(logged.join(), /now has/);
});

test('a later lazy declaration can update the queue', async t => {
    const {jobs, mail, changes} = existing(t);
    jobs.declare('mail', {lazy: true});
    jobs.declare('mail', {lazy: true, attempts: 8, update: true});
    jobs.declare('mail', {lazy: true, attempts: 8, update: true});
    await mail.send(FIELDS);
    assert.equal(changes().length, 1);
});
