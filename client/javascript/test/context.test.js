'use strict';

const assert = require('node:assert/strict');
const {AsyncLocalStorage} = require('node:async_hooks');
const {test} = require('node:test');
const {TestJobs} = require('../src/index.js');
const {FIELDS, scripted, until} = require('../test-support/scripted-link.js');

const language = new AsyncLocalStorage();

/** @param {unknown[]} seen */
const switching = seen => () => {
    seen.push(language.getStore());
    language.enterWith('de');
};

test("a job's store does not reach the next job", async t => {
    const {link, newWorker} = scripted(t);
    /** @type {unknown[]} */
    const seen = [];
    link.deliver('1-0');
    link.deliver('2-0');
    await language.run('en', () => newWorker().start(switching(seen)));
    await until(() => seen.length === 2);
    assert.deepEqual(seen, ['en', 'en']);
});

test('the store of onResult does not reach the job that has waited for its slot', async t => {
    const {link, newWorker} = scripted(t);
    /** @type {unknown[]} */
    const seen = [];
    link.always('XACK', () => link.waitFor('XCLAIM.* 2-0').then(() => 1));
    link.deliver('2-0');
    link.deliver('1-0');
    const worker = newWorker({onResult: switching([])});
    await language.run('en', () => worker.start(switching(seen)));
    await until(() => seen.length === 2);
    link.always('XACK', 1);
    assert.deepEqual(seen, ['en', 'en']);
});

test("a drained job's store reaches neither the next job nor the test", async () => {
    const jobs = new TestJobs();
    /** @type {unknown[]} */
    const seen = [];
    await jobs.queue('mail').sendAll([FIELDS, FIELDS]);
    language.enterWith('en');
    await jobs.drain('mail', switching(seen));
    assert.deepEqual([...seen, language.getStore()], ['en', 'en', 'en']);
});
