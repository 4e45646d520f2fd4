'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const timers = require('node:timers/promises');
const {JobsError} = require('quorumlog');
const {FIELDS, LOST_REPLY, REPORTS, scripted, trackedMessage, until} = require('../test-support/scripted-link.js');

const DONE = 'XJOBDONE mail workers 1-0';

/**
 * Runs the messages to their end, and returns the reports.
 * @param {ReturnType<typeof scripted>} client
 * @param {import('quorumlog').Handler} handler
 */
async function run({link, newWorker, outcomes}, handler, messages = [trackedMessage(1, [])]) {
    link.once('XREADGROUP .*BLOCK', [['mail', messages]]);
    const worker = await newWorker({concurrency: messages.length}).start(handler);
    await until(() => outcomes.length === messages.length);
    await worker.close();
    assert.equal(worker.state, 'stopped');
    return link.requests(REPORTS);
}

test('only a leading serial and key make a job look tracked', async t => {
    const messages = [trackedMessage(1, ['0', 'x', 'job-serial', '5']), ['2-0', ['job-serial', '5', 'to', 'ada']]];
    const reports = await run(scripted(t), job => job.setResult([job.id, job.text('job-serial')]), messages);
    assert.deepEqual(reports, [`${DONE} RESULT ["1:k","5"]`, 'XACK mail workers 2-0']);
});

test('a report is repeated with its owner check, and 0 confirms it', async t => {
    const client = scripted(t);
    client.link.policy('maxpending', 1, 'redeliver', 60_000);
    client.link.always('XJOBDONE', 0);
    client.link.once('XJOBDONE', LOST_REPLY);
    assert.deepEqual(await run(client, job => job.setResult(1)), Array(2).fill(`${DONE} IFOWNER c1 RESULT 1`));
});

for (const hasFollowUp of [false, true]) {
    test(`a job ${hasFollowUp ? 'with' : 'without'} follow-ups is done after TOOBIG`, async t => {
        const client = scripted(t);
        client.link.always('.* RESULT', new JobsError('TOOBIG no'));
        const reports = await run(client, job => {
            job.setResult(42);
            if (hasFollowUp) {
                job.followUp('mail', FIELDS);
            }
        });
        assert.equal(reports.length, 2);
        assert.match(reports[1], hasFollowUp ? /^MULTI XJOBDONE .* DROPPED 2; XADD/ : /^XJOBDONE .* DROPPED 2$/);
        assert.match(client.logged.join(), /dropped/);
    });
}

test('results have up to 64 KiB, and share pipelines of 256 KiB', async t => {
    const client = scripted(t);
    const messages = [1, 2, 3, 4, 5, 6].map(serial => trackedMessage(serial, []));
    const reports = await run(client, job => job.setResult('x'.repeat(job.id === '1:k' ? 65_535 : 65_534)), messages);
    assert.equal(reports[0], `${DONE} DROPPED 65537`);
    const pipelines = client.link.pipelines.filter(([first]) => first.startsWith('XJOBDONE'));
    assert.equal(pipelines.map(pipeline => pipeline.length).join(), '4,2');
});

test('the latest progress is sent each second until it is stored', async t => {
    const client = scripted(t);
    const {link} = client;
    /** @type {(() => void)[]} */
    const sleepers = [];
    const sleep = t.mock.method(timers, 'setTimeout', () => new Promise(wake => sleepers.push(() => wake(null))));
    const replies = [1, LOST_REPLY, 0, 1];
    link.always('XJOBPROGRESS mail workers c1 1-0', () => replies.shift());
    await run(client, async job => {
        [1, 2, 3, 'x'.repeat(255)].forEach(value => job.setProgress(value));
        for (let second = 0; second < 5; second++) {
            await until(() => sleepers.length > second);
            sleepers[second]();
        }
    });
    assert.deepEqual(
        link.requests('XJOBPROGRESS').map(request => request.at(-1)),
        [...'1333'],
    );
    assert.equal(sleep.mock.calls[0].arguments[0], 1000);
    assert.match(client.logged.join(), /skipped: it has 257 bytes/);
});

test('unanswered progress delays no report, and a return value is not stored', async t => {
    const client = scripted(t);
    client.link.always('XJOBPROGRESS', () => new Promise(() => {}));
    const reports = await run(client, job => {
        job.setProgress(1);
        return 42;
    });
    assert.deepEqual(reports, [DONE]);
});

for (const [serial, warns] of Object.entries({1: true, 2: false})) {
    test(`a handler that joins ${warns ? 'its own job gets a' : 'another job gets no'} warning`, async t => {
        const client = scripted(t);
        client.link.always('XJOBADD', [0, serial]);
        await run(client, () => client.mail.submit(FIELDS, {key: 'k'}));
        assert.equal(client.logged.join().includes("until: 'started'"), warns);
    });
}

test('follow-ups are stored only if the worker still owns the job', async t => {
    const client = scripted(t);
    client.link.always('MULTI', new JobsError('CONFLICT no'));
    const reports = await run(client, job => {
        job.setResult(42);
        job.followUp('mail', FIELDS);
    });
    assert.deepEqual(reports, [`MULTI ${DONE} IFOWNER c1 RESULT 42; XADD mail NOMKSTREAM * to ada`]);
    assert.deepEqual(client.outcomes, ['lost']);
});

test('the handler of a lost job sends no progress', async t => {
    const client = scripted(t);
    client.link.always('XCLAIM', []);
    await run(client, async job => {
        await until(() => job.signal.aborted);
        job.setProgress(1);
    });
    assert.deepEqual(client.link.requests('XJOBPROGRESS'), []);
});
