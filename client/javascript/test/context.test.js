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

test("a drained job's store reaches neither the next job nor the test", async () => {
    const jobs = new TestJobs();
    /** @type {unknown[]} */
    const seen = [];
    await jobs.queue('mail').sendAll([FIELDS, FIELDS]);
    language.enterWith('en');
    await jobs.drain('mail', switching(seen));
    assert.deepEqual([...seen, language.getStore()], ['en', 'en', 'en']);
});
