'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Link} = require('../src/connection/link.js');
const {JobsError} = require('../src/index.js');
const {FIELDS, LOST_REPLY, scripted, until} = require('../test-support/scripted-link.js');

/** @param {string} request */
const nameOf = request => request.split(' ')[4];

/**
 * Other sends hold all names, and `finish` frees one of them.
 * @param {import('node:test').TestContext} t
 */
async function busy(t, isOnce = false) {
    const first = Promise.withResolvers();
    const rest = Promise.withResolvers();
    t.after(() => [first, rest].forEach(reply => reply.resolve('1-0')));
    const {link, mail} = scripted(t);
    link.always('XINFO CONFIG mail$', ['idmp-duration', 100, 'idmp-maxsize', 3]);
    link.always('XADD .* ada$', () => rest.promise);
    link.once('XADD .* ada$', () => first.promise);
    for (let n = 0; n < 64; n++) {
        void (isOnce ? mail.sendOnce(String(n), FIELDS) : mail.send(FIELDS));
    }
    await until(() => link.requests('XADD').length === 64);

    const {mock} = /** @type {import('node:test').Mock<Link['pipeline']>} */ (Link.prototype.pipeline);
    mock.resetCalls();
    let now = performance.now();
    t.mock.method(performance, 'now', () => now);
    return {
        link,
        mail,
        /** @param {string} n */
        send: n => mail.send({n}),
        /** @param {number} ms */
        skip: ms => {
            now += ms;
        },
        /** @param {Promise<unknown>[]} sends */
        finish: sends => {
            first.resolve('1-0');
            return Promise.all(sends.map(send => send.catch(error => `${error.kind} ${error.uncertain}`)));
        },
        /** Each has the first letter of each job's last value. */
        pipelines: () =>
            mock.calls
                .map(call => call.arguments[0].filter(command => command[0] === 'XADD'))
                .map(commands => commands.map(command => String(command.at(-1))[0]).join(''))
                .filter(letters => letters !== ''),
    };
}

test('a request stays within the remembered IDs, and a large job goes alone', async t => {
    const {send, finish, pipelines} = await busy(t);
    await finish([...'abcde', 'f'.repeat(300_000), ...'gh'].map(send));
    assert.deepEqual(pipelines(), ['abc', 'de', 'f', 'gh']);
});

test('each job has its own result, and only a lost one is repeated', async t => {
    const {link, send, finish, pipelines} = await busy(t);
    link.always('XADD .* a$', '7-0');
    link.always('XADD .* [bc]$', new JobsError('NOPERM no right'));
    link.once('XADD .* c$', LOST_REPLY);
    assert.deepEqual(await finish([...'abcd'].map(send)), ['7-0', 'forbidden 0', 'forbidden 1', '1-0']);
    assert.deepEqual(pipelines(), ['abc', 'c', 'd']);
    const [lost, repeat, later] = link.requests('XADD .* [cd]$');
    assert.equal(repeat, lost);
    assert.notEqual(nameOf(later), nameOf(lost));
});

test('waiting sends keep their deduplication IDs', async t => {
    const {link, mail, finish, pipelines} = await busy(t, true);
    await finish([...'ab'].map(n => mail.sendOnce(n, {n})));
    assert.deepEqual(pipelines(), ['ab']);
    assert.deepEqual(link.requests('XADD .* [ab]$').map(nameOf), ['once:a', 'once:b']);
});

test('no waiting send overtakes sendAll', async t => {
    const {mail, send, finish, pipelines} = await busy(t);
    await finish([send('a'), mail.sendAll([{n: 'b'}, {n: 'c'}]), send('d'), send('e')]);
    assert.deepEqual(pipelines(), ['a', 'bc', 'de']);
});

test('calls that need not wait keep their order', async t => {
    const {link, mail} = scripted(t);
    await Promise.all([
        mail.send({n: 'a'}),
        mail.sendAll([{n: 'b'}, {n: 'c'}]),
        mail.send({n: 'd'}),
        mail.sendOnce('id', {n: 'e'}),
        mail.send({n: 'f'}),
    ]);
    const order = link.requests('XADD|MULTI').map(request => request.at(-1));
    assert.deepEqual(order, [...'acdef']);
});

test('a name gets no more IDs than a lowered setting allows', async t => {
    const {link, send, skip, finish} = await busy(t);
    link.always('XINFO CONFIG mail$', ['idmp-duration', 100, 'idmp-maxsize', 1]);
    skip(61_000);
    await finish([...'abc'].map(send));
    assert.equal(new Set(link.requests('XADD .* [abc]$').map(nameOf)).size, 3);
});

test('a repeat that has become unsafe fails alone', async t => {
    const {link, send, skip, finish} = await busy(t);
    link.always('XINFO CONFIG mail$', ['idmp-duration', 1, 'idmp-maxsize', 3]);
    skip(61_000);
    link.once('XADD .* a$', new JobsError('OOM no room'));
    link.once('XADD .* b$', LOST_REPLY);
    assert.deepEqual(await finish([...'ab'].map(send)), ['1-0', 'unavailable 1']);
    assert.equal(link.requests('XADD .* b$').length, 1);
});

test('each job has its own deadline', async t => {
    const {link, send, skip, finish, pipelines} = await busy(t);
    const full = new JobsError('OOM no room');
    const refusal = Promise.withResolvers();
    // A success would give the waiting sends more time, so a refusal frees the name.
    link.once('XADD .* x$', () => refusal.promise);
    const refused = finish([send('x')]);
    await link.waitFor('XADD .* x$');
    link.once('XADD .* a$', full);
    link.once('XADD .* b$', full);
    const early = send('a');
    skip(31_000);
    const results = finish([early, send('b')]);
    refusal.resolve(full);
    assert.deepEqual([await refused, await results], [['full 0'], ['full 0', '1-0']]);
    assert.deepEqual(pipelines(), ['x', 'ab', 'b']);
});
