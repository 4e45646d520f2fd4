// The JavaScript part of scripts/bench libraries. It reads a load per line, and prints that load's figures.
// Usage: node loads.mjs SERVERS CLONE, or node loads.mjs redis://HOST:PORT for BullMQ.

import {randomUUID} from 'node:crypto';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {pathToFileURL} from 'node:url';
import {trackedBullMq, trackedLoads, trackedQuorumLog} from './tracked-loads.mjs';

/**
 * @typedef {object} Queue
 * @property {(n: number) => Promise<unknown>} send
 * @property {(all: number[]) => Promise<unknown>} sendAll
 * @property {(slots: number, handler: (n: number) => Promise<void>) => Promise<{close(): Promise<void>}>} work
 * @property {() => Promise<void>} close
 */

/** @typedef {{name: string, senders: number, ms: number}} Turn */

const [servers, clone] = process.argv.slice(2);
const lines = createInterface(process.stdin)[Symbol.asyncIterator]();

/** @param {number} n */
const payload = n => ({n, text: 'x'.repeat(230)});

/** @returns {Promise<typeof import('../api.js')>} */
const library = () => import(pathToFileURL(`${clone}/client/javascript/src/index.js`).href);

function redisAddress() {
    const {hostname, port} = new URL(servers);
    return {host: hostname, port: Number(port)};
}

/** @param {string} name @returns {Promise<Queue>} */
async function openQuorumLog(name, route = servers) {
    const {asJson, Jobs} = await library();
    const jobs = new Jobs({servers: route, logger: new console.Console(process.stderr)});
    const queue = await jobs.declare(name);
    return {
        send: n => queue.send(asJson(payload(n))),
        sendAll: all => queue.sendAll(all.map(n => asJson(payload(n)))),
        work: (concurrency, handler) =>
            jobs.worker(queue, {concurrency}).start(job => handler(/** @type {{n: number}} */ (job.json()).n)),
        close: () => jobs.close(),
    };
}

/** @param {string} name @returns {Promise<Queue>} */
async function openBullMq(name) {
    const bullMq = await import('bullmq');
    const connection = redisAddress();
    const queue = new bullMq.Queue(name, {connection, defaultJobOptions: {removeOnComplete: true, attempts: 5}});
    await queue.waitUntilReady();
    return {
        send: n => queue.add('job', payload(n)),
        sendAll: all => queue.addBulk(all.map(n => ({name: 'job', data: payload(n)}))),
        work: async (concurrency, handler) =>
            new bullMq.Worker(name, job => handler(job.data.n), {connection, concurrency}),
        close: () => queue.close(),
    };
}

/** @param {number} count @param {number} start */
const perSecond = (count, start) => (count * 1000) / (performance.now() - start);

/** @param {Queue} queue @param {number} count */
async function sendAll(queue, count) {
    for (let from = 0; from < count; from += 1000) {
        await queue.sendAll(Array.from({length: Math.min(1000, count - from)}, (_, i) => from + i));
    }
}

/**
 * Repeats the call in each sender, and returns the jobs per second and their number.
 * @param {() => Promise<unknown>} call
 * @param {number} jobsPerCall
 * @param {Turn} turn
 */
async function repeat(call, jobsPerCall, {senders, ms}) {
    await call(); // The first call reads the queue's settings, which would dominate a short turn.
    const start = performance.now();
    let count = 0;
    const sender = async () => {
        while (performance.now() - start < ms) {
            await call();
            count += jobsPerCall;
        }
    };
    await Promise.all(Array.from({length: senders}, sender));
    return `${perSecond(count, start)} ${count}`;
}

/** @param {Queue} queue @param {number} count @param {number} concurrency */
async function work(queue, count, concurrency, handlerMs = 0) {
    await sendAll(queue, count);
    const seen = new Set();
    const {promise, resolve} = Promise.withResolvers();
    const start = performance.now();
    const worker = await queue.work(concurrency, async n => {
        if (handlerMs) {
            await sleep(handlerMs);
        }
        seen.add(n);
        if (seen.size === count) {
            resolve(perSecond(count, start));
        }
    });
    const rate = await promise;
    await worker.close();
    return rate;
}

/** @param {number[]} times */
const longestGap = times => Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000;

/**
 * Sends until the next line, and returns the longest pause of the producer and of a worker with its own client.
 * @param {Queue} queue
 * @param {Turn} turn
 */
async function pause(queue, {name}) {
    const other = await openQuorumLog(name);
    const [sent, ran] = [[performance.now()], [performance.now()]];
    await other.work(4, async () => void ran.push(performance.now()));
    console.log(0);
    let isOver = false;
    void lines.next().then(() => {
        isOver = true;
    });
    while (!isOver) {
        await queue.send(0);
        sent.push(performance.now());
        await sleep(10);
    }
    while (ran.length < sent.length) {
        await sleep(10);
    }
    await other.close();
    return `${longestGap(sent)} ${longestGap(ran)}`;
}

/** @type {Record<string, (queue: Queue, turn: Turn) => Promise<unknown>>} */
const loads = {
    send: (queue, turn) => repeat(() => queue.send(0), 1, turn),
    'send-all': (queue, turn) => repeat(() => sendAll(queue, 1000), 1000, turn),
    'work-1': queue => work(queue, 1200, 1),
    'work-16': queue => work(queue, 10_000, 16),
    'work-100': queue => work(queue, 25_000, 100),
    'work-16-5ms': queue => work(queue, 3000, 16, 5),
    pause,
};

/** @param {string[]} words */
async function runPlain([load, senders, ms, route]) {
    const name = randomUUID();
    const queue = await (clone ? openQuorumLog(name, route) : openBullMq(name));
    const figures = await loads[load](queue, {name, senders: Number(senders), ms: Number(ms)});
    await queue.close();
    return figures;
}

/** @param {string[]} words */
async function runTracked([load, count]) {
    const queue = await (clone ? trackedQuorumLog(await library(), servers) : trackedBullMq(redisAddress()));
    const figure = await trackedLoads[load](queue, Number(count));
    await queue.close();
    return figure;
}

for await (const line of lines) {
    const words = line.split(' ');
    const run = words[0] in trackedLoads ? runTracked : runPlain;
    console.log(String(await run(words)));
}
