'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {TestJobs} = require('quorumlog');

/** @param {import('node:test').TestContext} t */
function underFakeTimers(t) {
    t.mock.timers.enable({apis: ['Date', 'setTimeout', 'setInterval', 'setImmediate']});
    const jobs = new TestJobs();
    const names = () => jobs.recorded('mail').map(each => each.fields.to);
    return {jobs, mail: jobs.declare('mail', {lazy: true}), names};
}

test('keys replace and cancel jobs until they are due', async t => {
    const {jobs, mail, names} = underFakeTimers(t);
    await mail.repeat('digest', {every: 1000}, {to: 'staff'});
    await mail.schedule('key', 1000, {to: 'ada'});
    await mail.schedule('key', 2500, {to: 'bob'});
    await mail.send({to: 'eve'});
    await assert.rejects(mail.schedule('digest', 1000, {}), /cancel 'digest' first/);
    assert.deepEqual(names(), ['staff', 'bob', 'eve']);
    assert.deepEqual(await mail.counts(), {scheduled: 2, ready: 1, running: 0, retrying: 0, dead: 0});
    const [bob, staff] = await mail.scheduled(9);
    assert.deepEqual([bob.job.key, bob.job.dueAt, bob.nextRun], ['key', new Date(2500), new Date(2500)]);
    assert.equal(staff.rule, 'every 1s');
    assert.equal(await jobs.queue('other').cancel('digest'), false);
    assert.equal(await mail.cancel('digest'), true);
    t.mock.timers.tick(2500);
    assert.equal(await mail.cancel('key'), false);
    assert.deepEqual(names(), ['bob', 'eve']);
});

test('a failed, invalid or repeated send records nothing', async t => {
    const {jobs, mail, names} = underFakeTimers(t);
    jobs.failNextSend('full');
    await assert.rejects(mail.send({'job-at': 1}), /reserved/);
    await assert.rejects(mail.sendOnce('id', {to: 'ada'}), {name: 'SendError', kind: 'full', uncertain: 0});
    assert.equal(await mail.sendOnce('id', {to: 'bob'}), await mail.sendOnce('id', {to: 'eve'}));
    assert.deepEqual(names(), ['bob']);
    jobs.clear();
    await mail.sendOnce('id', {to: 'eve'});
    await jobs.close();
    await assert.rejects(mail.send({}), {kind: 'closed'});
    assert.deepEqual(names(), ['eve']);
});

test('drain runs what is due in the order of time, with its follow-ups', async t => {
    const {jobs, mail, names} = underFakeTimers(t);
    await mail.repeat('digest', {every: 1000}, {to: 'staff'});
    await mail.sendIn(1500, {to: 'bob'});
    await mail.send({to: 'ada'});
    /** @type {string[]} */
    const seen = [];
    /** @type {import('../api.js').Handler} */
    const again = job => {
        seen.push(job.text('to'));
        job.followUp('mail', job.fields, {delay: 1000});
    };
    assert.equal(await jobs.drain(mail, again), 1);
    assert.equal(await jobs.drain(mail, again, new Date(2000)), 3);
    assert.deepEqual(seen, ['ada', 'ada', 'bob', 'ada']);
    assert.deepEqual(names(), ['staff', 'bob', 'ada']);
});

test("a delay in a drained job counts from that job's time", async t => {
    const {jobs, mail} = underFakeTimers(t);
    const poll = () => mail.schedule('poll', 1000, {});
    await poll();
    assert.equal(await jobs.drain(mail, poll, new Date(3000)), 3);
    await poll();
    assert.deepEqual(jobs.recorded(mail)[0].dueAt, new Date(1000));
});

test("drain throws a handler's error, and drops that job's follow-ups", async t => {
    const {jobs, mail, names} = underFakeTimers(t);
    await mail.sendAll([{to: 'ada'}, {to: 'bob'}]);
    const drained = jobs.drain(mail, job => {
        job.followUp('mail', {to: 'eve'});
        throw new Error('boom');
    });
    await assert.rejects(drained, /boom/);
    assert.deepEqual(names(), ['bob']);
});

test('workers are checked, and run nothing until the client closes', async t => {
    const {jobs, mail, names} = underFakeTimers(t);
    assert.throws(() => jobs.worker(mail, {concurrency: 0}), /concurrency/);
    const worker = jobs.worker(mail);
    const ended = worker.run(() => {});
    await mail.send({to: 'ada'});
    assert.equal(worker.state, 'running');
    await jobs.close();
    await ended;
    assert.deepEqual([worker.state, names()], ['stopped', ['ada']]);
});
