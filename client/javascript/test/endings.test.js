// A job is done only if its work is done.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {JobRouter, JobsError, Reject, TestJobs} = require('../src/index.js');
const {FIELDS, ignoreCancellation, REPORTS, scripted, until, wait} = require('../test-support/scripted-link.js');
const {sharedLines} = require('../test-support/shared-cases.js');

function* generator() {}

async function* asyncGenerator() {}

/** @type {Record<string, api.Handler>} */
const HANDLERS = {
    returns: () => {},
    throws: () => Promise.reject(new Error('wrong')),
    ignores: ignoreCancellation,
    looked: job => job.signal.aborted || ignoreCancellation(job),
    checks: job => until(() => job.signal.aborted),
    asks: job => until(() => job.cancelReason !== undefined),
    catches: job => assert.rejects(async () => wait(job), {name: 'AbortError'}),
    listens: job => new Promise(resolve => job.signal.addEventListener('abort', resolve)),
    generator: () => generator(),
    'async-generator': async () => asyncGenerator(),
    'routed-generator': new JobRouter().otherwise(() => generator()).handle,
};

/** @param {string} kind @returns {api.Middleware} */
const layer = kind => ({
    async run(job, next) {
        await next().catch(() => {});
        if (kind === 'look') {
            assert.ok(job.signal.aborted);
        } else if (kind !== 'swallow') {
            throw kind === 'reject' ? new Reject('never') : new Error('could not commit');
        }
    },
});

for (const line of sharedLines('endings.txt')) {
    const [name, languages = 'javascript'] = line.split(' in ');
    if (!languages.split(' ').includes('javascript')) {
        continue;
    }
    const [given, expected] = name.split(' -> ');
    const [cancellation, handler, layers] = given.split(' | ');
    test(name, async t => {
        const {link, outcomes, newWorker} = scripted(t, ...(layers === 'none' ? [] : layers.split(' ').map(layer)));
        /** @type {api.Job[]} */
        const runs = [];
        if (cancellation === 'expired') {
            link.policy('maxpending', 5);
        }
        link.deliver('1-0');
        const worker = await newWorker(cancellation === 'time-limit' ? {timeLimit: 1} : {}).start(job => {
            runs.push(job);
            return HANDLERS[handler](job);
        });
        await until(() => runs.length > 0);
        if (cancellation === 'lost' || cancellation === 'expired') {
            link.always('XCLAIM', cancellation === 'lost' ? [] : new JobsError('NOLEADER none'));
        }
        await until(() => outcomes.length > 0 || cancellation === 'closing');
        await worker.close();
        await until(() => outcomes.length > 0);
        const reports = link.requests(REPORTS).map(report => report.split(' ')[report.startsWith('XACK') ? 0 : 3]);
        assert.equal(`${outcomes.join(' ')} ${reports.join(' ') || 'none'}`, expected);
        assert.equal(runs[0].cancelReason ?? 'none', cancellation);
    });
}

test('the test client fails an attempt that has noticed its time limit', async () => {
    const jobs = new TestJobs();
    const mail = jobs.queue('mail');
    await mail.send(FIELDS);
    await jobs.worker(mail).start(async job => {
        await job.attempt();
        return job.signal.aborted;
    });
    jobs.timeOutNextAttempt();
    const attempts = await jobs.runWorker(mail);
    assert.deepEqual(
        attempts.map(({outcome, job}) => `${outcome} ${job.cancelReason}`),
        ['failed time-limit', 'done undefined'],
    );
});
