// The loads with tracked jobs, for loads.mjs. BullMQ gets job IDs, and keeps its results.

import assert from 'node:assert/strict';
import {randomUUID} from 'node:crypto';
import {EventEmitter, once} from 'node:events';
import {setTimeout as sleep} from 'node:timers/promises';

/**
 * @typedef {object} TrackedQueue
 * @property {(all: number[]) => Promise<unknown>} submitAll
 * @property {(n: number) => Promise<unknown>} submitAndWait
 * @property {(handler: (n: number) => string) => Promise<unknown>} work
 * @property {() => Promise<number>} running
 * @property {() => AsyncIterable<{key: unknown, result: unknown}>} results
 * @property {() => Promise<unknown>} close
 */

const CONCURRENCY = 16;
const BATCH = 1000;
const PATIENCE_MS = 120_000;
const text = 'x'.repeat(230);

/** @param {number} n */
const keyOf = n => `job-${n}`;

/** @param {typeof import('../api.js')} library @param {string} servers @returns {Promise<TrackedQueue>} */
export async function trackedQuorumLog({asJson, Jobs}, servers) {
    const options = {servers, logger: new console.Console(process.stderr)};
    const [producer, consumer] = [new Jobs(options), new Jobs(options)];
    const queue = await producer.declare(randomUUID(), {tracked: true});
    return {
        submitAll: all => queue.submitAll(all.map(n => ({fields: asJson({n, text}), key: keyOf(n)}))),
        async submitAndWait(n) {
            const handle = await queue.submit(asJson({n, text}), {key: keyOf(n)});
            return (await handle.wait(PATIENCE_MS)).result();
        },
        work: handler =>
            consumer
                .worker(consumer.queue(queue.name), {concurrency: CONCURRENCY})
                .start(async job => job.setResult(handler(/** @type {{n: number}} */ (job.json()).n))),
        running: async () => (await queue.counts()).running,
        async *results() {
            for await (const status of queue.listJobs('done')) {
                yield {key: status.key, result: status.result()};
            }
        },
        close: () => Promise.all([producer.close(), consumer.close()]),
    };
}

/** @param {{host: string, port: number}} connection @returns {Promise<TrackedQueue>} */
export async function trackedBullMq(connection) {
    const {Queue, QueueEvents, Worker} = await import('bullmq');
    const queue = new Queue(randomUUID(), {connection, defaultJobOptions: {removeOnComplete: false, attempts: 5}});
    /** @type {import('bullmq').QueueEvents | undefined} */
    let events;
    /** @type {import('bullmq').Worker | undefined} */
    let worker;
    return {
        submitAll: all => queue.addBulk(all.map(n => ({name: 'job', data: {n, text}, opts: {jobId: keyOf(n)}}))),
        async submitAndWait(n) {
            // Reading the events would slow down the load in which nobody waits.
            events ??= new QueueEvents(queue.name, {connection, lastEventId: '0-0'});
            const job = await queue.add('job', {n, text}, {jobId: keyOf(n)});
            return job.waitUntilFinished(events, PATIENCE_MS);
        },
        async work(handler) {
            worker = new Worker(queue.name, async job => handler(job.data.n), {connection, concurrency: CONCURRENCY});
        },
        running: () => queue.getActiveCount(),
        async *results() {
            for (const job of await queue.getCompleted()) {
                yield {key: job.id, result: job.returnvalue};
            }
        },
        async close() {
            await Promise.all([worker?.close(), events?.close()]);
            await queue.obliterate();
            await queue.close();
        },
    };
}

/**
 * Returns the jobs per second, from the worker's start until the last result is stored.
 * @param {TrackedQueue} queue
 * @param {number} count
 */
async function throughput(queue, count) {
    for (let first = 0; first < count; first += BATCH) {
        await queue.submitAll(Array.from({length: Math.min(BATCH, count - first)}, (_, i) => first + i));
    }
    const start = performance.now();
    await runAll(queue, count);
    const rate = (count * 1000) / (performance.now() - start);
    let correct = 0;
    for await (const {key, result} of queue.results()) {
        correct += result === key ? 1 : 0;
    }
    assert.equal(correct, count, `${correct} of ${count} jobs have the right result`);
    return rate;
}

/** @param {TrackedQueue} queue @param {number} count */
async function runAll(queue, count) {
    const runs = new EventEmitter();
    const lastRun = once(runs, 'last', {signal: AbortSignal.timeout(PATIENCE_MS)});
    let remaining = count;
    await queue.work(n => {
        remaining -= 1;
        if (remaining === 0) {
            runs.emit('last');
        }
        return keyOf(n);
    });
    await lastRun;
    while ((await queue.running()) > 0) {
        await sleep(1);
    }
}

/**
 * Runs one job at a time, and returns the median milliseconds from its submission to its result.
 * @param {TrackedQueue} queue
 * @param {number} count
 */
async function latency(queue, count) {
    await queue.work(keyOf);
    const times = [];
    for (let n = 0; n < count; n++) {
        const start = performance.now();
        const result = await queue.submitAndWait(n);
        times.push(performance.now() - start);
        assert.equal(result, keyOf(n));
    }
    times.sort((a, b) => a - b);
    return (times[Math.floor((count - 1) / 2)] + times[Math.floor(count / 2)]) / 2;
}

/** @type {Record<string, (queue: TrackedQueue, count: number) => Promise<number>>} */
export const trackedLoads = {'tracked-16': throughput, 'tracked-wait': latency};
