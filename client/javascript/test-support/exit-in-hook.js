// A program whose second job triggers the given hook. That closes the client, prints the reports, and exits.

'use strict';

const assert = require('node:assert/strict');
const {mock} = require('node:test');
const {REPORTS, scripted, until, wait} = require('./scripted-link.js');

const hook = process.argv[2];
const {link, jobs, newWorker} = scripted(/** @type {any} */ ({mock, after() {}}));

process.on(hook, async () => {
    await jobs.close();
    process.stdout.write(`${link.requests(REPORTS)}\n`, () => process.exit());
});

link.deliver('2-0');
link.deliver('1-0');
const worker = newWorker({concurrency: 2, gracePeriod: 60_000});
void worker.start(job => {
    if (job.id === '1-0') {
        return until(() => worker.state === 'stopped');
    }
    if (hook === 'unhandledRejection') {
        void Promise.reject(new Error('forgotten'));
    } else {
        setImmediate(() => assert.fail());
    }
    return wait(job);
});
