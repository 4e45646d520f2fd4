'use strict';

const assert = require('node:assert/strict');
const {execFileSync} = require('node:child_process');
const {test} = require('node:test');
const {runInNewContext} = require('node:vm');
const {Reject} = require('quorumlog');
const {stackOf} = require('../src/worker/stacks.js');

class PaymentError extends Error {}

/** @param {string} message @param {unknown} [cause] */
const charge = (message, cause) => new PaymentError(message, {cause});

/** @param {unknown} thrown */
const headingsOf = thrown => stackOf(thrown).match(/^\S.*/gm);

/** @param {() => unknown} action */
function thrownBy(action) {
    try {
        action();
    } catch (error) {
        return error;
    }
    return assert.fail('it has not thrown');
}

/** @param {string} name @param {number} frames @param {unknown} [cause] */
function deepError(name, frames, cause) {
    const lines = Array.from({length: frames}, (_, depth) => `    at ${name}${depth} (/app/${'€'.repeat(30)}.js:1:2)`);
    return Object.assign(new Error('', {cause}), {stack: ['Error', ...lines].join('\n')});
}

test('a stack has the class and the frames, and is the same for any message', () => {
    const quoted = String(new Error('secret').stack);
    const messages = [
        'secret',
        '',
        'at',
        'charge',
        'a\nsecret',
        'a\n    at secret (/home/ada.txt:1:2)',
        quoted,
        '$&\r\n',
    ];
    const stacks = new Set(messages.map(message => stackOf(charge(message))));
    assert.equal(stacks.size, 1);
    assert.match([...stacks][0], /^PaymentError\n {4}at charge \(.*stacks.test.js:\d+:\d+\)(\n {4}at .*)+$/);
    assert.match([...stacks][0], /at Array.map \(<anonymous>\)/);
});

test('a message that was changed later leaves neither its old nor its new text', () => {
    const old = 'secret\nsecret\n    at secret street 12\n    at secret 12:30:45\n    at secret (home)';
    for (const message of ['other secret', `secret: ${old}`, 'secret', 'charge', '', undefined, {secret: 1}]) {
        const error = charge(old);
        assert.ok(error.stack);
        const stack = stackOf(Object.assign(error, {message, name: 'secret'}));
        assert.match(stack, /^PaymentError\n {4}at charge /);
        assert.doesNotMatch(stack, /secret/);
    }
});

test("the text that Node.js or a library adds to a stack is no frame, but a library's frames are", () => {
    const appended = charge('secret');
    appended.stack += '\nCaused by: Error: secret\n    at query (C:\\Program Files (x86)\\db.js:1:2)';
    assert.match(stackOf(appended), /at charge .*\n {4}at query \(C:.*$/s);
    const source = thrownBy(() => runInNewContext('secret secret'));
    const child = thrownBy(() =>
        execFileSync(process.execPath, ['-e', '(function secret() { x; })()'], {stdio: 'pipe'}),
    );
    [appended, source, child].forEach(error => assert.doesNotMatch(stackOf(error), /secret/));
    assert.deepEqual(headingsOf(source), ['SyntaxError']);
});

test('causes and the members of an AggregateError follow with their frames, and a cycle ends', () => {
    const first = new RangeError('secret');
    const error = new TypeError('secret', {cause: new AggregateError([first, charge('secret', 'secret')], 'secret')});
    first.cause = error;
    const causes = ['AggregateError', 'RangeError', 'PaymentError', 'String'].map(name => `Caused by: ${name}`);
    assert.deepEqual(headingsOf(error), ['TypeError', ...causes]);
    assert.match(stackOf(error), /Caused by: PaymentError\n {4}at charge /);
    assert.doesNotMatch(stackOf(error), /secret/);
});

test('any thrown value has a class', () => {
    const revoked = Proxy.revocable({}, {});
    revoked.revoke();
    const values = ['secret', 17, null, undefined, Symbol('secret'), {constructor: {name: 'secret'}}];
    assert.deepEqual(values.map(stackOf), ['String', 'Number', 'null', 'undefined', 'Symbol', 'Object']);
    assert.deepEqual([Object.create(null), revoked.proxy].map(stackOf), ['Object', 'Object']);
    assert.equal(stackOf(Object.defineProperty(new Reject(), 'stack', {get: () => assert.fail()})), 'Reject');
    assert.deepEqual(headingsOf(new (class extends PaymentError {})()), ['PaymentError']);
    assert.match(stackOf({message: 'secret', stack: charge('secret').stack}), /^Object\n {4}at charge /);
});

test('a long stack keeps the innermost frames of each error within 8 KiB', () => {
    const stack = stackOf(deepError('outer', 500, deepError('short', 2, deepError('root', 500))));
    const [outer, short, root] = stack.split('\nCaused by: ');
    assert.ok(Buffer.byteLength(stack) <= 8192 && Buffer.byteLength(stack) > 8000);
    assert.match(outer, /^Error\n {4}at outer0 .*outer30 .*\n\t\.\.\.$/s);
    assert.match(short, /short1 [^\n]*$/);
    assert.match(root, /^Error\n {4}at root0 .*root30 .*\n\t\.\.\.$/s);
});

test('a long chain keeps its root, and a long line is cut between characters', () => {
    let error = new RangeError();
    for (let i = 0; i < 12; i++) {
        error = new Error('', {cause: error});
    }
    assert.deepEqual(headingsOf(error)?.slice(6), ['Caused by: Error', 'Caused by: RangeError']);
    assert.equal(stackOf(deepError('€'.repeat(999), 1)), `Error\n    at ${'€'.repeat(168)}`);
});
