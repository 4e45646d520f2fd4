// Runs the shared cases for repeated sends. The real Link takes part, because it makes the last check of the time.

'use strict';

/** @import {Queue} from '../api.js' */
/** @import {Command} from '../src/values/fields.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {LeaderFinder} = require('../src/connection/leader-finder.js');
const {Jobs, JobsError} = require('../src/index.js');
const {FIELDS, LOST_REPLY, ScriptedLink} = require('../test-support/scripted-link.js');
const {sharedLines} = require('../test-support/shared-cases.js');

/** A case describes the requests with FIELDS, and all others succeed at once. */
const TESTED = '(XADD|XJOBADD|MULTI) .* to ada';
const OTHER = {to: 'bob'};
const SUBMISSION = {fields: FIELDS};
const SUBMITTED = [1, '7'];
const PRODUCER_NAMES = 64;

/** @type {Record<string, JobsError | undefined>} */
const ERRORS = {lost: LOST_REPLY, refused: new JobsError('TRYAGAIN not now'), full: new JobsError('OOM no room')};

/**
 * Other sends take all producer names, so the last two wait and share a request.
 * @param {Queue} mail
 */
async function sendShared(mail) {
    const others = Array.from({length: PRODUCER_NAMES}, () => mail.send(OTHER));
    await Promise.all([...others, mail.send(OTHER), mail.send(FIELDS)]);
}

/**
 * Each way has its call, the reply for a success, and the number of jobs in the tested request.
 * @type {Record<string, [(mail: Queue) => Promise<unknown>, unknown, number]>}
 */
const WAYS = {
    send: [mail => mail.send(FIELDS), '1-0', 1],
    sendOnce: [mail => mail.sendOnce('order-17', FIELDS), '1-0', 1],
    submit: [mail => mail.submit(FIELDS), SUBMITTED, 1],
    'a shared send': [sendShared, '1-0', 1],
    sendAll: [mail => mail.sendAll([FIELDS, FIELDS]), ['1-0', '2-0'], 2],
    submitAll: [mail => mail.submitAll([SUBMISSION, SUBMISSION]), [SUBMITTED, SUBMITTED], 2],
    'a last batch of one job': [mail => mail.sendAll([OTHER, OTHER, FIELDS]), '1-0', 1],
};

/** @param {import('node:test').TestContext} t @param {ScriptedLink} script */
function openQueue(t, script) {
    const connection = {
        /** @param {Command[]} commands */
        send: commands => script.pipeline(commands),
        refreshStatus: () => Promise.reject(LOST_REPLY),
        close() {},
    };
    t.mock.method(LeaderFinder.prototype, 'find', async () => connection);
    const jobs = new Jobs({servers: '127.0.0.1:1', timeout: 3_600_000});
    t.after(() => jobs.close());
    return jobs.queue('mail');
}

for (const line of sharedLines('repeats.txt')) {
    const [duration, attemptsText, result] = line.split(/ \| | -> /);
    const attempts = attemptsText.split(', ').map(attempt => attempt.split(' '));
    for (const [way, [call, success, jobCount]] of Object.entries(WAYS)) {
        test(`${way}: ${line}`, async t => {
            let now = 0;
            t.mock.method(performance, 'now', () => now);
            const script = new ScriptedLink();
            script.always('XINFO CONFIG mail$', ['idmp-duration', Number(duration), 'idmp-maxsize', 2]);
            script.always(TESTED, success);
            for (const [reply, seconds] of attempts.toReversed()) {
                script.once(TESTED, () => {
                    now += 1000 * Number(seconds);
                    return ERRORS[reply] ?? success;
                });
            }

            const sent = call(openQueue(t, script));
            await (result === 'added' ? sent : assert.rejects(sent, {kind: 'unavailable', uncertain: jobCount}));

            const requests = script.requests(TESTED);
            const firstLost = attempts.findIndex(([reply]) => reply === 'lost');
            assert.equal(requests.length, attempts.length);
            assert.match(requests[firstLost], / IDMP /);
            assert.deepEqual(new Set(requests.slice(firstLost)), new Set([requests[firstLost]]));
            const hasSharedRequest = script.pipelines.some(pipeline => pipeline.length > 1);
            assert.equal(hasSharedRequest, call === sendShared);
        });
    }
}
