'use strict';

const assert = require('node:assert/strict');
const {dirname} = require('node:path');
const {test} = require('node:test');
const {Reject, Retry} = require('../src/index.js');
const {scripted, wait} = require('../test-support/scripted-link.js');

const sources = dirname(require.resolve('../src/index.js'));
for (const path of Object.keys(require.cache).filter(each => each.startsWith(sources))) {
    delete require.cache[path];
}
const copy = require('../src/index.js');

/** @type {[string, import('../api.js').Handler | import('../api.js').JobRouter, RegExp][]} */
const CASES = [
    ['Reject', () => Promise.reject(new copy.Reject('no')), /FATAL .*REASON no /],
    ['Retry', () => Promise.reject(new copy.Retry(77, 'later')), /FAIL .*77/],
    ['Postpone', () => Promise.reject(new copy.Postpone(77)), /SILENT .*77/],
    ['an undecodable payload', job => new copy.JobType('welcome').payload(job), /FAIL .*does not fit/],
    ['a router', new copy.JobRouter(), /FAIL .*no handler/],
    ["a route's time limit", new copy.JobRouter().otherwise(wait, {timeLimit: 1}).handle, /time limit is over/],
];
for (const [name, handler, report] of CASES) {
    test(`${name} of a second copy has its effect, even inside middleware that catches errors`, async t => {
        const {reportsOf} = scripted(t, {run: (job, next) => next().catch(() => {})});
        assert.match(String(await reportsOf(handler)), report);
    });
}

test('only the same class and its subclasses are recognized', () => {
    class Gone extends copy.Reject {}
    assert.notEqual(copy.Reject, Reject);
    assert.ok(new Gone() instanceof Reject && new Gone() instanceof Gone);
    assert.ok(!(new copy.Reject() instanceof Gone));
    for (const other of [new Retry(1), Object.assign(new Error(), {name: 'Reject'}), null, 'Reject']) {
        assert.ok(!(other instanceof Reject));
    }
});
