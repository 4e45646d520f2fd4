'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {format} = require('node:util');
const {runInNewContext} = require('node:vm');
const {Jobs, JobsError} = require('../src/index.js');
const {escaped} = require('../src/values/escapes.js');
const {REPORTS, scripted, until, wait} = require('../test-support/scripted-link.js');
const {sharedLines} = require('../test-support/shared-cases.js');

const REQUEST = {authorization: 'Bearer secret'};

/**
 * Fails one job, and returns its report and the arguments of its warning.
 * @param {import('node:test').TestContext} t
 * @param {unknown} error
 */
async function fail(t, error, {hasLogger = false} = {}) {
    const {link} = scripted(t);
    const warn = t.mock.method(console, 'warn', () => {});
    const jobs = new Jobs({servers: '127.0.0.1:1', logger: hasLogger ? {info: warn, warn, error: warn} : undefined});
    t.after(() => jobs.close());
    link.deliver('1-0');
    await jobs.worker(jobs.queue('mail')).start(() => Promise.reject(error));
    const report = await link.waitFor(REPORTS);
    await until(() => warn.mock.callCount() > 0);
    return {report, warning: warn.mock.calls[0].arguments};
}

const refused = Object.assign(new Error('refused'), REQUEST);
const URL_WITH_KEY = 'https://ann:secret@api.test?key=secret';
const cycle = Object.assign(new Error('loop'), REQUEST);
cycle.cause = cycle;

/** @type {[string, unknown, RegExp][]} */
const THROWN = [
    ['an error', refused, /failed: Error: refused\n.*logging.test.js/s],
    ['a cause', new Error('outer', {cause: refused}), /\nCaused by: Error: refused\n +at /],
    ['an AggregateError', new AggregateError([new Error('first'), refused]), /\nCaused by: Error: refused/],
    ['a cycle', cycle, /failed: Error: loop/],
    ['an object', {message: 'refused', stack: 'secret', ...REQUEST}, /failed: refused$/],
    ['an object as a cause', new Error('outer', {cause: {message: 'inner', ...REQUEST}}), /\nCaused by: inner$/],
    ['an object without a message', [REQUEST], /failed: an object without a message$/],
    ['an error as a message', {message: refused}, /failed: Error: refused$/],
    ["another realm's error", Object.assign(runInNewContext('new Error("far")'), REQUEST), /failed: Error: far\n/],
    ['an unreadable object', new Proxy(REQUEST, {get: () => assert.fail()}), /failed: an unreadable value$/],
    ['undefined', undefined, /failed: undefined$/],
    [
        'an error with a URL',
        new Error('outer', {cause: new Error(URL_WITH_KEY)}),
        /\nCaused by: Error: https:..ann:\*{3}@api.test\?key=\*{3}\n/,
    ],
    [
        'an error whose earlier message had a URL',
        Object.assign(new Error(`got ${URL_WITH_KEY}`), {message: 'got'}),
        /failed: Error: got\n/,
    ],
    ['a long text with a URL', `x://ann:${'secret'.repeat(2000)}@host`, /failed: 'x:..ann:\*{3}@host'$/],
];
for (const [name, error, expected] of THROWN) {
    test(`the console and the report get the reason and no other property of ${name}`, async t => {
        const {report, warning} = await fail(t, error);
        assert.doesNotMatch(report + format(...warning), /secret/);
        assert.match(format(...warning), expected);
    });

    test(`a logger that prints all properties finds no secret in ${name}`, async t => {
        const {warning} = await fail(t, error, {hasLogger: true});
        assert.doesNotMatch(format('%o', warning), /secret/);
    });
}

test('a custom logger gets the reason and a copy of the error', async t => {
    const {warning} = await fail(t, refused, {hasLogger: true});
    assert.equal(warning[0], "job 1-0 of 'mail' has failed: Error: refused");
    assert.ok(warning[1] instanceof Error);
    assert.deepEqual([warning[1].message, warning[1].stack], [refused.message, refused.stack]);
});

test('a reason has no placeholder that a logger would fill with the error', async t => {
    const {warning} = await fail(t, new Error('no match for %john% or %%o'), {hasLogger: true});
    assert.match(format(warning[0], 'error'), /for %john% or %%o error$/);
});

test('the failures of a listener and of a worker have their reasons', async t => {
    const {link, logged, newWorker} = scripted(t);
    link.always('XREADGROUP .*BLOCK', new JobsError('NOPERM no right'));
    link.deliver('1-0');
    await assert.rejects(newWorker({onResult: () => Promise.reject(refused)}).run(() => {}));
    assert.match(logged.join('\n'), /could not process .*: Error: refused/);
    assert.match(logged.join('\n'), /the worker .* has failed: .*NOPERM no right/);
});

for (const line of sharedLines('texts.txt').filter(each => each.startsWith('escape '))) {
    test(line, () => {
        const [codes, answer] = line.slice('escape '.length).split(' -> ');
        for (const code of codes.split(' ')) {
            const character = String.fromCodePoint(Number.parseInt(code, 16));
            const expected = {code: `\\u${code}`, same: character}[answer] ?? answer;
            assert.equal(escaped(`a${character}b${character}`), `a${expected}b${expected}`);
        }
    });
}

const FORGED = 'k\n    at forged $&\nforged \u001b[2J';
const ESCAPED = String.raw`k\n    at forged $&\nforged \u001b[2J`;

test('every line names a tracked job by its escaped ID', async t => {
    const {link, logged, outcomes, newWorker} = scripted(t);
    link.always('XCLAIM', []);
    link.once('XREADGROUP', [['mail', [['1-0', ['job-serial', '7', 'job-key', FORGED]]]]]);
    await newWorker().start(wait);
    await until(() => outcomes.length > 0);
    const namesJob = logged.map(line => line.includes(`job 7:${ESCAPED} of 'mail'`));
    assert.deepEqual(namesJob, [true, true]);
});

for (const [name, error] of Object.entries({
    'a message': new Error(FORGED),
    'a long message': new Error('x'.repeat(2000) + FORGED),
    'a cause': new Error('outer', {cause: new Error(FORGED)}),
    "an object's message": new Error('outer', {cause: {message: FORGED}}),
    'a later message': Object.assign(new Error('first'), {message: FORGED}),
    'an earlier message': Object.assign(new Error('k\nforged \u001b'), {message: 'later'}),
})) {
    test(`${name} can't start a line on the console`, async t => {
        const [text] = (await fail(t, error)).warning;
        assert.doesNotMatch(text, /^( +at )?forged/m);
        assert.ok(!text.includes('\u001b'));
        assert.match(text, /^ {4}at .*logging.test.js/m);
    });
}

test('a logger gets an escaped reason, and the cluster the original one', async t => {
    const {report, warning} = await fail(t, new Error(FORGED), {hasLogger: true});
    assert.equal(warning[0], `job 1-0 of 'mail' has failed: Error: ${ESCAPED}`);
    assert.ok(report.includes(FORGED));
});
