'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Reject, Retry} = require('../src/index.js');
const {failure} = require('../src/worker/outcome.js');
const {sharedLines} = require('../test-support/shared-cases.js');

/** @param {unknown} error */
const reasonOf = error => String(failure(error).report?.reason);

/** @param {Error} error */
const unprintable = error => Object.defineProperty(error, 'message', {get: () => assert.fail()});

test('a reason names the root cause once', () => {
    const cause = new RangeError('refused');
    assert.equal(reasonOf(cause), 'RangeError: refused');
    assert.equal(reasonOf(new TypeError('fetch failed', {cause: new AggregateError([cause])})), 'TypeError: fetch failed; caused by RangeError: refused');
    assert.equal(reasonOf(new Error(`got ${cause}`, {cause})), 'Error: got RangeError: refused');
});

test('a long message leaves room for the cause', () => {
    const cause = new Error('refused');
    assert.match(Buffer.from(reasonOf(new Error('€'.repeat(9000) + cause, {cause}))).toString('utf8', 0, 1024), /€\.\.\.; caused by Error: refused$/);
});

test('a cycle of causes ends', () => {
    const error = new Error('loop');
    error.cause = error;
    assert.equal(reasonOf(error), 'Error: loop');
});

test('a message that is missing or not text does not change the outcome', () => {
    assert.deepEqual(failure(unprintable(new Reject())).report, {kind: 'reject', reason: 'Reject'});
    assert.deepEqual(failure(unprintable(new Retry(5))).report, {kind: 'fail', delayMs: 5, reason: 'Retry'});
    assert.deepEqual(failure(Object.assign(new Reject(), {message: {code: 42}})).report, {kind: 'reject', reason: '{ code: 42 }'});
    assert.equal(reasonOf(unprintable(new TypeError())), 'TypeError');
    assert.equal(reasonOf(new Reject('', {cause: new Error('gone')})), 'Reject; caused by Error: gone');
});

/** @param {string} runs such as 3*0061 */
function textOf(runs) {
    const parts = runs.split(' ').map(run => run.split('*'));
    return parts.map(([count, code]) => String.fromCodePoint(Number.parseInt(code, 16)).repeat(Number(count))).join('');
}

for (const line of sharedLines('texts.txt').filter(each => each.startsWith('cut '))) {
    test(line, () => {
        const [given, expected] = line.slice('cut '.length).split(' -> ').map(textOf);
        assert.equal(reasonOf(new Reject(given)), expected);
    });
}

for (const line of sharedLines('texts.txt').filter(each => each.startsWith('mask '))) {
    test(line, () => {
        const [given, answer] = line.slice('mask '.length).split(' -> ');
        const expected = answer === 'same' ? given : answer;
        assert.equal(reasonOf(new Reject(given)), expected);
        assert.equal(reasonOf(new Error('outer', {cause: new Error(given)})), `Error: outer; caused by Error: ${expected}`);
    });
}

for (const line of sharedLines('texts.txt').filter(each => each.startsWith('flood '))) {
    test(line, () => {
        const flood = line.slice('flood '.length).repeat(200_000);
        const text = `x://ann:${'s3cret'.repeat(200)}@host ://${flood} ://a:${flood} ?${flood} ?a=${flood}`;
        assert.match(reasonOf(new Reject(text)), /^x:\/\/ann:\*{3}@host /);
    });
}

test('a reason is cut after it has got its prefix', () => {
    const reason = String(failure(new Error('x'.repeat(1010)), 'time-limit').report?.reason);
    assert.match(reason, /^the time limit is over: Error: x+\.\.\.$/);
    assert.equal(reason.length, 1024);
});
