// The order in which a worker reads its queues.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {TestJobs} = require('../src/index.js');
const {QueueOrder} = require('../src/worker/queue-order.js');
const {retrying} = require('../test-support/retries.js');
const {delivery, FIELDS, LOST_REPLY, wait} = require('../test-support/scripted-link.js');
const {sharedCases} = require('../test-support/shared-cases.js');

const BATCH_READ = 'XREADGROUP .*BLOCK';

/** @param {string} names @param {any} options @param {string} message */
function assertRefused(names, options, message) {
    const jobs = new TestJobs();
    const queues = names.split(',').map(name => jobs.queue(name));
    assert.throws(() => jobs.worker(queues, options), {name: 'RangeError', message: new RegExp(message)});
}

/** @param {QueueOrder} order @param {number} times @param {number} slots @param {string[]} busy */
function read(order, times, slots, busy) {
    const delivered = busy.map(() => 0);
    for (let i = 0; i < times; i++) {
        const [first] = order.queues.filter(queue => busy.includes(queue));
        order.onReply(new Map([[first, slots]]), false);
        delivered[busy.indexOf(first)] += slots;
    }
    return delivered;
}

/** @param {QueueOrder} order @param {string} verb @param {string[]} words */
function resultOf(order, verb, words) {
    if (verb === 'read') {
        return read(order, Number(words[0]), Number(words[2]), words.slice(4));
    }
    if (verb !== 'weights') {
        const pairs = words.map(word => word.split('='));
        order.onReply(new Map(pairs.map(([queue, count]) => [queue, Number(count)])), verb === 'isolated');
    }
    return order.queues;
}

for (const [heading, ...steps] of sharedCases('weights.txt')) {
    test(heading, () => {
        let order = new QueueOrder([], {});
        for (const step of steps) {
            const [action, expected] = step.split(' -> ');
            const [verb, ...words] = action.split(' ');
            if (verb === 'weights') {
                order = new QueueOrder(['a', 'b', 'c'].slice(0, words.length), {weights: words.map(Number)});
            }
            if (verb === 'refuse') {
                assertRefused(words[0], {weights: words[1].split(',').map(Number)}, expected);
            } else {
                assert.equal(resultOf(order, verb, words).join(' '), expected, step);
            }
        }
    });
}

test('weights exclude rotate', () => {
    assertRefused('a,b', {weights: [3, 1], rotate: true}, 'weights and rotate');
});

test('only an array of whole numbers is accepted', () => {
    for (const weights of [[], null, 0, '31', {a: 3, b: 1}, [1.5, 1], ['3', 1], [true, 1], [NaN, 1], new Array(2)]) {
        assertRefused('a,b', {weights}, 'weights');
    }
});

test('the test client runs the queue that a test names', async () => {
    const jobs = new TestJobs();
    const queues = [jobs.queue('a'), jobs.queue('b')];
    await Promise.all(queues.map(queue => queue.sendAll([FIELDS, FIELDS, FIELDS])));
    await jobs.worker(queues, {weights: [1000, 1]}).start(() => {});
    const attempts = await jobs.runWorker('b');
    assert.equal(attempts.map(attempt => attempt.job.queue).join(' '), 'b b b');
});

/** @param {import('node:test').TestContext} t */
function reading(t) {
    const {link, jobs, logged} = retrying(t);

    /** @param {string} names @param {api.WorkerOptions} options */
    function start(names, options) {
        const queues = names.split(' ').map(name => jobs.queue(name));
        return jobs.worker(queues, {concurrency: 8, gracePeriod: 0, ...options}).start(wait);
    }

    /** @param {unknown[]} replies */
    function script(...replies) {
        replies.toReversed().forEach(reply => link.once(BATCH_READ, reply));
    }

    /** @param {string[]} expected */
    async function assertReads(expected, kind = BATCH_READ) {
        await link.waitForMore(kind, expected.length);
        const orders = link.requests(kind).map(request => request.split('STREAMS ')[1].replaceAll(' >', ''));
        assert.deepEqual(orders.slice(0, expected.length), expected);
    }

    return {link, logged, start, script, assertReads};
}

test('each delivered job counts, and an empty or lost reply does not', async t => {
    const {start, script, assertReads} = reading(t);
    const twoJobs = [['bulk', ['1-0', '2-0'].map(id => [id, ['to', 'ada']])]];
    script(delivery('mail', '1-0'), null, LOST_REPLY, twoJobs, delivery('mail', '2-0'));
    await start('mail bulk', {weights: [2, 3]});
    await assertReads(['mail bulk', 'bulk mail', 'bulk mail', 'bulk mail', 'mail bulk', 'bulk mail']);
});

test('an isolated job does not count', async t => {
    const {link, start, assertReads} = reading(t);
    link.once('XREADGROUP .* ISOLATED', delivery('mail', '1-0'));
    await start('mail bulk', {weights: [1, 1]});
    await assertReads(['mail bulk']);
});

test('dead letters take turns', async t => {
    const {link, start, assertReads} = reading(t);
    for (const queue of ['mail:dead', 'bulk:dead']) {
        link.once(`XREADGROUP .*STREAMS ${queue}`, delivery(queue, '1-0'));
    }
    link.once('XREADGROUP .*STREAMS mail:dead', delivery('mail:dead', '2-0'));
    await start('mail bulk', {weights: [1000, 1], onDead: () => {}});
    const turns = ['mail:dead bulk:dead', 'bulk:dead mail:dead'];
    await assertReads([...turns, ...turns], 'XREADGROUP GROUP on-dead');
});

test('rotate refuses a repeated queue', async t => {
    const {start} = reading(t);
    await assert.rejects(async () => start('bulk mail mail', {rotate: true}), /'mail' only once.* use weights/);
});

test('without rotate, a repeated queue is read once', async t => {
    const {start, script, assertReads} = reading(t);
    script(delivery('mail', '1-0'));
    await start('mail mail bulk', {});
    await assertReads(['mail bulk', 'mail bulk']);
});
