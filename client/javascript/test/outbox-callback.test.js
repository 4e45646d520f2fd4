// What the outbox asks of a callback, and what the test client records.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {TestJobs} = require('../src/index.js');

const FIELDS = {to: 'ada'};
const HOUR = 3_600_000;

/**
 * Answers as the SQL function does.
 * @param {string} job
 */
function reply(job, transactionId = '9007199254740993') {
    const {nonce, transaction} = JSON.parse(job);
    return `quorumlog:1:${nonce}:${transaction === transactionId ? 'inserted' : transactionId}`;
}

/** @param {(job: string) => unknown} callback */
function open(callback = reply) {
    const jobs = new TestJobs();
    const mail = jobs.queue('mail');
    const recipients = () => jobs.recorded(mail).map(job => job.fields.to);
    return {jobs, mail, recipients, outbox: mail.outbox(async job => callback(job))};
}

/** @param {unknown} rows */
function tangled(rows) {
    const result = {self: {}, buffer: Buffer.alloc(5000), rows};
    result.self = result;
    return Object.defineProperty(result, 'lazy', {enumerable: true, get: assert.fail});
}

/** @returns {object} */
const endless = () =>
    new Proxy(
        {next: null},
        {getOwnPropertyDescriptor: () => ({value: endless(), enumerable: true, configurable: true})},
    );

test('the reply is found in every shape of result', async () => {
    /** @type {((text: string) => unknown)[]} */
    const shapes = [text => text, text => [[text]], text => [[{text}], 1], text => tangled([{text}])];
    for (const shape of shapes) {
        const {outbox, recipients} = open(job => shape(reply(job)));
        await outbox.send(FIELDS);
        assert.deepEqual(recipients(), ['ada']);
    }
});

test('a result without the reply fails before the job is passed', async t => {
    const cached = () => reply('{"nonce": "earlier"}');
    for (const wrong of [String, JSON.parse, tangled, endless, cached, () => 1, () => undefined]) {
        const callback = t.mock.fn(wrong);
        const {outbox, recipients} = open(callback);
        await assert.rejects(outbox.send(FIELDS), /return the rows/);
        assert.equal(callback.mock.callCount(), 1);
        assert.deepEqual(recipients(), []);
    }
});

test('each send needs one transaction for its two calls', async () => {
    const transactionIds = ['1', '1', '2', '2', '2', '3'];
    const {outbox, recipients} = open(job => reply(job, transactionIds.shift()));
    await outbox.send({to: 'ada'});
    await outbox.send({to: 'bob'});
    await assert.rejects(outbox.send({to: 'nobody'}), /needs a transaction/);
    assert.deepEqual(recipients(), ['ada', 'bob']);
});

test("the database's other errors arrive unchanged, so that the application can retry", async () => {
    for (const details of [
        {code: '40001', message: 'in quorumlog_send'},
        {code: '42883', message: 'no other_function'},
    ]) {
        const error = Object.assign(new Error(), details);
        await assert.rejects(open(() => Promise.reject(error)).outbox.send(FIELDS), thrown => thrown === error);
    }
});

test("the test client schedules, replaces, cancels and drains the outbox's jobs", async () => {
    const {jobs, mail, outbox, recipients} = open();
    await outbox.send({to: 'now'});
    await outbox.sendIn(HOUR, {to: 'in'});
    await outbox.sendAt(new Date(Date.now() + 3 * HOUR), {to: 'at'});
    await mail.schedule('kept', HOUR, {to: 'replaced'});
    await outbox.schedule('kept', HOUR, {to: 'keyed'});
    await outbox.schedule('gone', HOUR, {to: 'canceled'});
    await outbox.cancel('gone');
    assert.deepEqual(recipients(), ['now', 'in', 'at', 'keyed']);
    assert.equal(await jobs.drain(mail, () => {}), 1);
    assert.equal(await jobs.drain(mail, () => {}, new Date(Date.now() + 2 * HOUR)), 2);
});

test("the test client submits and cancels the outbox's tracked jobs", async () => {
    const {jobs, mail, outbox, recipients} = open();
    await outbox.submit({to: 'untracked'}, {key: 'a'});
    await jobs.declare('mail', {tracked: true});
    await mail.schedule('plain', HOUR, {to: 'plain'});
    await outbox.submit({to: 'refused'}, {key: 'plain'});
    await outbox.submit({to: 'first'}, {key: 'a'});
    await outbox.submit({to: 'duplicate'}, {key: 'a', until: 'started'});
    await outbox.submit({to: 'replaced'}, {key: 'b'});
    await outbox.submit({to: 'later'}, {key: 'b', replace: true, delay: HOUR});
    assert.deepEqual(recipients(), ['plain', 'first', 'later']);

    const statuses = () => Promise.all(['a', 'b'].map(key => mail.job(key).status()));
    const states = async () => (await statuses()).map(status => status.state);
    assert.deepEqual(await states(), ['ready', 'scheduled']);
    await outbox.cancel('a');
    await outbox.cancel(String((await statuses())[1].id));
    assert.deepEqual(await states(), ['canceled', 'canceled']);
});

test("what only the cluster would refuse does not fail the test client's outbox", async () => {
    const {jobs, mail, outbox, recipients} = open();
    await mail.repeat('key', {every: HOUR}, {to: 'recurring'});
    await outbox.schedule('key', HOUR, {to: 'nobody'});
    jobs.failNextSend();
    await outbox.send({to: 'ada'});
    await assert.rejects(mail.send(FIELDS), /failNextSend/);
    await jobs.close();
    await outbox.send({to: 'bob'});
    assert.deepEqual(recipients(), ['recurring', 'ada', 'bob']);
});
