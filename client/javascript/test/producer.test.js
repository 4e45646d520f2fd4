'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Jobs, JobsError} = require('../src/index.js');
const {FIELDS, LOST_REPLY, scripted} = require('../test-support/scripted-link.js');
const {sharedLines} = require('../test-support/shared-cases.js');

const NAME = 4;
const ID = 5;

/** @param {string} request */
const words = request => request.split(' ');

test('a name is reused with a new ID', async t => {
    const {link, mail} = scripted(t);
    assert.equal(await mail.send(FIELDS), '1-0');
    await mail.send(FIELDS);
    const [first, second] = link.requests('XADD').map(words);
    assert.equal(first[NAME], second[NAME]);
    assert.notEqual(first[ID], second[ID]);
});

test('concurrent sends share 64 names, and keep their order', async t => {
    const {link, mail} = scripted(t);
    const numbers = Array.from({length: 200}, (_, n) => String(n));
    await Promise.all(numbers.map(n => mail.send({n})));
    const sent = link.requests('XADD').map(words);
    const order = sent.map(request => request.at(-1));
    assert.deepEqual(order, numbers);
    assert.equal(new Set(sent.map(request => request[NAME])).size, 64);
});

test('refused sends hold up no others', async t => {
    const {link, mail} = scripted(t);
    link.always('XADD mail:scheduled|XADD .* once:', new JobsError('OOM no room'));
    const refused = [];
    for (let n = 0; n < 64; n++) {
        refused.push(mail.sendIn(1, FIELDS), mail.sendOnce(String(n), FIELDS));
    }
    assert.equal(await mail.send(FIELDS), '1-0');
    link.always('XADD', '2-0');
    assert.deepEqual(await Promise.all(refused), Array(128).fill('2-0'));
});

test('a deduplication ID is the name of one job only', async t => {
    const {link, mail} = scripted(t);
    await mail.sendOnce('order-17', FIELDS);
    await mail.send(FIELDS);
    const [first, second] = link.requests('XADD');
    assert.equal(first, 'XADD mail NOMKSTREAM IDMP once:order-17 1 * to ada');
    assert.doesNotMatch(second, /once:/);
});

test('after a lost reply, the request is repeated and its name is dropped', async t => {
    const {link, mail} = scripted(t);
    link.once('XADD', LOST_REPLY);
    await mail.send(FIELDS);
    await mail.send(FIELDS);
    const [first, repeat, second] = link.requests('XADD').map(words);
    assert.deepEqual(first, repeat);
    assert.notEqual(first[NAME], second[NAME]);
});

test('nothing is repeated once the stream may have forgotten it', async t => {
    const {link, mail} = scripted(t);
    link.always('XINFO CONFIG mail$', ['idmp-duration', 1, 'idmp-maxsize', 2]);
    link.once('XADD', LOST_REPLY);
    await assert.rejects(mail.send(FIELDS), {uncertain: 1, kind: 'unavailable'});
    assert.equal(link.requests('XADD').length, 1);
});

test('delays and periods keep their milliseconds', async t => {
    const {link, mail} = scripted(t);
    await mail.sendIn(1500, FIELDS);
    await mail.schedule('k', 0.001, FIELDS);
    await mail.repeat('k', {every: 2250}, FIELDS);
    const times = link.requests('XADD').map(request => request.split('job-at ')[1]);
    assert.deepEqual(times, ['+1s500ms', '+0s1ms job-key k', 'every 2s250ms skip-if-waiting job-key k']);
});

test('a failure tells what was added', async t => {
    const {link, mail} = scripted(t);
    link.always('MULTI', new JobsError('NOPERM no right'));
    link.once('MULTI', LOST_REPLY);
    link.once('MULTI', ['1-0', '2-0']);
    await assert.rejects(mail.sendAll(Array(5).fill(FIELDS)), {added: ['1-0', '2-0'], uncertain: 2});
});

test('a deleted queue is missing', async t => {
    const {link, mail} = scripted(t);
    link.always('XADD', null);
    await assert.rejects(mail.send(FIELDS), {kind: 'missing'});
});

test('a closed client says so', async () => {
    const jobs = new Jobs({servers: '127.0.0.1:1'});
    await jobs.close();
    await assert.rejects(jobs.queue('mail').send(FIELDS), {kind: 'closed'});
});

test('an error has a kind that decides on retries', async t => {
    const {link, mail} = scripted(t);
    for (const line of sharedLines('errors.txt')) {
        const [text, expected] = line.split(' -> ');
        const reply = new JobsError(text);
        link.once('XADD', reply);
        let result = `${reply.kind} retried`;
        try {
            await mail.send(FIELDS);
        } catch (error) {
            result = `${error.kind} final`;
        }
        assert.equal(result, expected, text);
    }
});

test('runs are skipped by default', async t => {
    const {link, mail} = scripted(t);
    await mail.repeat('k', {every: 1000}, FIELDS);
    await mail.repeat('k', {every: 1000, overlap: 'allow'}, FIELDS);
    await mail.repeat('k', {cron: '@daily', zone: 'utc', overlap: 'skip-if-unfinished'}, FIELDS);
    const endings = link.requests('XADD').map(request => words(request).at(-3));
    assert.deepEqual(endings, ['skip-if-waiting', '1s', 'skip-if-unfinished']);
});

test('a send succeeds if the policy cannot be read', async t => {
    const {link, mail} = scripted(t);
    link.always('XINFO GROUPS|XINFO CONFIG mail workers', new JobsError('NOPERM no right'));
    assert.deepEqual([await mail.send(FIELDS), await mail.send(FIELDS)], ['1-0', '1-0']);
    assert.equal(link.requests('XINFO GROUPS').length, 1);
});

test('an argument that a call does not take is refused', async t => {
    const {link, jobs, mail} = scripted(t);
    /** @type {any} */
    const handler = () => {};
    await assert.rejects(mail.send(FIELDS, {delay: 5000}), /sendIn/);
    await assert.rejects(mail.sendAll([FIELDS], 5000), /sendIn/);
    await assert.rejects(mail.sendIn(5000, FIELDS, {attempts: 3}), /declare/);
    assert.throws(() => jobs.worker(mail, handler), /start or run/);
    assert.throws(() => jobs.worker(mail, /** @type {any} */ (8)), /concurrency/);
    assert.throws(() => jobs.queue('mail', /** @type {any} */ ({attempts: 3})), /declare/);
    assert.throws(() => jobs.worker(mail, {}, handler), /start or run/);
    await assert.rejects(jobs.worker(mail).start(handler, {concurrency: 8}), /options to worker/);
    assert.deepEqual(link.requests(''), []);

    await Promise.all([FIELDS].map(mail.send, mail));
    await mail.send(FIELDS, {delay: undefined});
    assert.equal(link.requests('XADD').length, 2);
});
