'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {runInNewContext} = require('node:vm');
const {Job, JobRouter, JobType, TestJobs} = require('quorumlog');
const {scripted} = require('../test-support/scripted-link.js');

/** @type {api.JobType<{account: string}>} */
const WELCOME = new JobType('welcome', {fields: ({account}) => ({account})});
const ADA = {account: 'ada'};

test('a typed job is its name, its JSON and its further fields', async t => {
    const {link, mail} = scripted(t);
    await mail.send(WELCOME.job(ADA));
    assert.match(link.requests('XADD')[0], /\* job-type welcome data {"account":"ada"} account ada$/);
    for (const name of ['data', 'job-type']) {
        assert.throws(() => new JobType('a', {fields: () => ({[name]: 1})}).job(1), /without job-type and data/);
    }
});

test('a payload that would arrive as something else is refused', () => {
    const type = new JobType('any');
    for (const value of [
        new Date(NaN),
        new URL('a:b'),
        new Map(),
        new Set(),
        NaN,
        1n,
        Buffer.from('a'),
        Promise.resolve(),
        () => {},
    ]) {
        assert.throws(() => type.job({list: [{value}]}), /job type 'any': 'value' /, String(value));
    }
    assert.equal(type.job({a: [null, true], absent: undefined}).data, '{"a":[null,true]}');
    assert.equal(type.job(undefined).data, 'null');
});

test('a date is stored as JSON.stringify does, and reaches the handler as text', () => {
    const type = new JobType('row');
    const at = new Date(5);
    for (const payload of [at, {at}, {page: {edits: [{at}]}}, {at: runInNewContext('new Date(5)')}]) {
        assert.equal(type.job(payload).data, JSON.stringify(payload));
    }
    assert.deepEqual(type.payload(Job.of(type.job({at}))), {at: '1970-01-01T00:00:00.005Z'});
});

test('parse restores a payload, and checks it on both sides', () => {
    const parse = (/** @type {unknown} */ json) => (typeof json === 'string' ? new Date(json) : assert.fail('no date'));
    const type = new JobType('at', {parse});
    assert.deepEqual(type.payload(Job.of(type.job(new Date(5)))), new Date(5));
    assert.throws(() => type.job(new Date(NaN)), /no date/);
    assert.throws(() => type.payload(Job.of({data: '1'})), /does not fit the job type 'at'/);
    assert.throws(() => WELCOME.payload(Job.of(type.job(new Date()))), /has the type 'at'/);
});

test('a router chooses by type, and gives only the other jobs to otherwise', async () => {
    /** @type {unknown[]} */
    const seen = [];
    const router = new JobRouter().on(WELCOME, payload => seen.push(payload));
    const unknown = Job.of({'job-type': 'constructor'});
    await assert.rejects(router.handle(unknown), /no handler for the job type 'constructor'/);
    router.otherwise(job => seen.push(job.type));
    await router.handle(Job.of(WELCOME.job(ADA)));
    await router.handle(unknown);
    await router.handle(Job.of({}));
    await assert.rejects(router.handle(Job.of({'job-type': 'welcome', data: '{'})), /does not fit/);
    assert.deepEqual(seen, [ADA, 'constructor', undefined]);
    assert.throws(() => router.on(new JobType('welcome'), () => {}), /already has a handler/);
});

test('a job without a handler fails only its attempt', async t => {
    const reports = await scripted(t).reportsOf(new JobRouter());
    assert.match(String(reports), /^XNACK mail workers FAIL .*this worker has no handler/);
});

test('a generator is no handler, because calling it runs nothing', async () => {
    function* plain() {
        yield;
    }
    async function* asynchronous() {
        yield;
    }
    const jobs = new TestJobs();
    for (const handler of [plain, asynchronous, plain.bind(null)]) {
        assert.throws(() => new JobRouter().on(WELCOME, handler), /generator/);
        assert.throws(() => new JobRouter().otherwise(handler), /generator/);
        await assert.rejects(jobs.drain('mail', handler), /generator/);
        await assert.rejects(jobs.worker(jobs.queue('mail')).start(handler), /generator/);
    }
});
