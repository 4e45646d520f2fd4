// Interprets tracked.txt and history.txt. As a program, it runs all cases against the servers in its argument.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {randomUUID} = require('node:crypto');
const {JobNotDone, JobRefused, Jobs, JobsError, Reject, WaitTimeout} = require('quorumlog');
const {until} = require('./scripted-link.js');
const {sharedCases} = require('./shared-cases.js');

const HUGE = 'x'.repeat(70_000);
const HOUR_MS = 3_600_000;
const UNFINISHED = ['scheduled', 'ready', 'running', 'retrying'];

/** @param {string} v */
const fieldsOf = v => ({v: v === 'huge' ? HUGE : v});
/** @param {api.Job} job */
const valueOf = job => (job.text('v') === HUGE ? 'huge' : job.text('v'));
/** @param {api.JobHandle} handle */
const addedOrJoined = handle => (handle.added ? 'added' : 'joined');
/** @param {any[]} states */
const orDefault = states => (states.length > 0 ? states : undefined);
/** @param {api.BulkResult} result */
const bulkCounts = result => [result.changed, result.refused, result.superseded];
/** @param {api.JobStatus} status */
const summaryOf = status => `${valueOf(status.job)}:${status.state}`;

/** @param {api.FailedAttempt[]} failures */
const errorsOf = failures => failures.map(({attempt, error}) => `${attempt}:${error}`);
/** @param {Record<string, unknown>} parts */
const presentIn = parts => Object.keys(parts).filter(name => parts[name]);

const allCases = () => [...sharedCases('tracked.txt'), ...sharedCases('history.txt')];

/** @param {string[]} words such as keep-dead=1 or update @returns {api.QueueOptions} */
function queueOptionsOf(words) {
    const pairs = words.map(word => word.replace('keep-dead', 'keepDead').split('='));
    return Object.fromEntries(pairs.map(([name, value]) => [name, value === undefined || Number(value)]));
}

/** @template T @param {AsyncIterable<T>} listing */
async function collect(listing) {
    const all = [];
    for await (const each of listing) {
        all.push(each);
    }
    return all;
}

/**
 * A busy machine can miss the second that a wait allows its last poll. Such a timeout says nothing of the job.
 * @param {api.JobHandle} handle
 */
async function waitBriefly(handle) {
    for (let i = 0; i < 20; i++) {
        try {
            return await handle.wait(50);
        } catch (error) {
            if (!(error instanceof WaitTimeout) || UNFINISHED.includes(error.status?.state ?? '')) {
                throw error;
            }
        }
    }
    return handle.wait(50);
}

/** @param {unknown} error @param {string} expected */
function answerOf(error, expected) {
    if (error instanceof JobNotDone) {
        return `not-done ${error.status.state}`;
    }
    if (error instanceof WaitTimeout) {
        return `timeout ${error.status?.state}`;
    }
    if (error instanceof JobRefused) {
        return `refused ${error.reason}`;
    }
    if ((error instanceof TypeError || error instanceof RangeError) && expected === 'invalid') {
        return expected;
    }
    const [kind, word] = expected.toLowerCase().split(' ');
    if (error instanceof JobsError && kind === 'error' && error.message.toLowerCase().includes(word)) {
        return expected;
    }
    throw error;
}

class TrackedCase {
    #jobs;
    #queue;
    #runDueJobs;
    /** @type {Map<string, api.JobHandle>} */
    #handles = new Map();
    /** @type {string[]} */
    #during = [];
    /** @type {api.Job | undefined} */
    #running;
    #lastHandledId = '';
    #sentId = '';

    /** @type {Record<string, (...words: any[]) => unknown>} */
    #calls = {
        track: mode => this.#track(mode),
        declare: (...words) => this.#jobs.declare(this.#queue.name, queueOptionsOf(words)).then(() => 'declared'),
        'handled-failures': () => this.#queue.failures(this.#lastHandledId).then(errorsOf),
        'failures-of': id => this.#queue.failures(id).then(errorsOf),
        submit: (name, v, ...options) => this.#submit(name, v, options),
        'submit-all': async (...keys) => {
            const handles = await this.#queue.submitAll(keys.map(key => ({fields: fieldsOf(key), key})));
            return handles.map(addedOrJoined);
        },
        send: async v => {
            this.#sentId = await this.#queue.send(fieldsOf(v));
        },
        'send-later': async v => {
            this.#sentId = await this.#queue.sendIn(HOUR_MS, fieldsOf(v));
        },
        'send-once': (id, v) => this.#queue.sendOnce(id, fieldsOf(v)),
        schedule: (key, v) => this.#queue.schedule(key, HOUR_MS, fieldsOf(v)),
        repeat: (key, v) => this.#queue.repeat(key, {every: 300 * 24 * HOUR_MS}, fieldsOf(v)),
        'cancel-key': key => this.#queue.cancel(key),
        list: async (...states) => (await collect(this.#queue.listJobs(orDefault(states)))).map(summaryOf).sort(),
        newest: async state => (await collect(this.#queue.listJobs(state, {newestFirst: true}))).map(summaryOf),
        take: async (name, state) => this.#handles.set(name, (await collect(this.#queue.listJobs(state)))[0].handle),
        'retry-all': state => this.#queue.retryAll(state).then(bulkCounts),
        'cancel-all': state => this.#queue.cancelAll(state).then(bulkCounts),
        counts: () => this.#queue.counts().then(({scheduled, ready, dead}) => [scheduled, ready, dead]),
        pause: () => this.#queue.pause(),
        resume: () => this.#queue.resume(),
        paused: () => this.#queue.isPaused(),
        drain: () => this.#drain(),

        state: async name => (await this.#status(name)).state,
        value: async name => valueOf((await this.#status(name)).job),
        type: async name => (await this.#status(name)).type,
        attempts: async name => (await this.#status(name)).attempts,
        progress: async name => (await this.#status(name)).progress,
        error: async name => (await this.#status(name)).error,
        result: async name => (await this.#status(name)).result(),
        due: async name => (await this.#status(name)).job.dueAt !== undefined,
        times: async name => {
            const {submittedAt, nextRun, endedAt} = await this.#status(name);
            return [submittedAt && 'submitted', nextRun && 'next-run', endedAt && 'ended'].filter(Boolean);
        },
        failures: name => this.#handle(name).failures().then(errorsOf),
        'failure-parts': async name => {
            const [newest] = (await this.#handle(name).failures()).reverse();
            const {worker, startedAt: started, endedAt: ended, timedOut, errorClass, stack} = newest;
            return presentIn({worker, started, ended, 'timed-out': timedOut, class: errorClass, stack});
        },
        ran: name => this.#status(name).then(({startedAt, worker}) => presentIn({started: startedAt, worker})),
        'max-attempts': async name => (await this.#status(name)).maxAttempts,
        'last-progress': async name => (await this.#status(name)).lastProgress,
        same: async (one, other) => (await this.#status(one)).id === (await this.#status(other)).id,
        wait: async name => (await waitBriefly(this.#handle(name))).state,
        cancel: (name, ...states) => this.#handle(name).cancel(orDefault(states)),
        retry: (name, ...states) => this.#handle(name).retry(orDefault(states)),

        is: name => this.#job.id === this.#handle(name).id && this.#job.key === this.#handle(name).key,
        fields: () => Object.keys(this.#job.fields),
        'set-result': n => this.#job.setResult(n === 'huge' ? HUGE : Number(n)),
        'set-progress': n => this.#job.setProgress(Number(n)),
        checkpoint: () => this.#job.lastProgress(),
        'follow-up': v => this.#job.followUp(this.#queue.name, fieldsOf(v)),
        reject: reason => Promise.reject(new Reject(reason)),
    };

    /** @param {api.Jobs} jobs @param {(queue: api.Queue, handler: api.Handler) => Promise<void>} runDueJobs */
    constructor(jobs, runDueJobs) {
        this.#jobs = jobs;
        this.#queue = jobs.queue(`js-${randomUUID()}`);
        this.#runDueJobs = runDueJobs;
    }

    /** @param {string[]} steps */
    async run(steps) {
        await this.#jobs.declare(this.#queue.name, {attempts: 1});
        for (const step of steps) {
            if (step.startsWith('during ')) {
                this.#during.push(step.slice('during '.length));
            } else {
                await this.#check(step);
            }
        }
        assert.deepEqual(this.#during, [], 'no handler has run these steps');
    }

    /** @param {string} step */
    async #check(step) {
        const [call, expected] = step.split(' -> ');
        const [name, ...words] = call.replace(/^eventually /, '').split(' ');
        assert.ok(name in this.#calls, `unknown call: ${step}`);
        const ask = async () =>
            [await this.#calls[name](...words.map(word => this.#expand(word)))].flat().join(' ') || 'none';
        if (expected === undefined) {
            await ask();
        } else if (call.startsWith('eventually ') || (name === 'progress' && this.#running)) {
            await until(async () => (await ask()) === expected);
        } else {
            const answer = await ask().catch(error => answerOf(error, expected));
            assert.equal(`${call} -> ${answer}`, step);
        }
    }

    /** @param {string} word */
    #expand(word) {
        return word
            .replace(/longest$/, 'k'.repeat(1024))
            .replace(/sent$/, this.#sentId)
            .replace(/cut$/, 'post-\ud83d')
            .replace(/\$(\w+)$/, (_, name) => this.#handle(name).id);
    }

    /** @param {string} [option] which needs a new queue */
    async #track(option) {
        const name = option ? `${this.#queue.name}-new` : this.#queue.name;
        const options = option === 'ordered' ? {orderBy: 'job-key'} : queueOptionsOf(option ? [option] : []);
        this.#queue = await this.#jobs.declare(name, {attempts: 1, tracked: true, ...options});
    }

    get #job() {
        return this.#running ?? assert.fail('this call needs a handler');
    }

    /** @param {string} name @returns {api.JobHandle} */
    #handle(name) {
        if (name.startsWith('key:')) {
            return this.#queue.job(name.slice('key:'.length));
        }
        if (name.startsWith('id:')) {
            return this.#queue.jobById(this.#handle(name.slice('id:'.length)).id);
        }
        return this.#handles.get(name) ?? assert.fail(`no handle is named ${name}`);
    }

    /** @param {string} name */
    #status(name) {
        return this.#handle(name).status();
    }

    /** @param {string} name @param {string} v @param {string[]} words */
    async #submit(name, v, words) {
        const pairs = words.map(word => (word.includes('=') ? word.split('=') : [word, true]));
        const {type, later, 'at-once': atOnce, ...options} = Object.fromEntries(pairs);
        const fields = type ? {...fieldsOf(v), 'job-type': type} : fieldsOf(v);
        const handle = await this.#queue.submit(fields, {...options, delay: atOnce ? 0 : later && HOUR_MS});
        this.#handles.set(name, handle);
        return addedOrJoined(handle);
    }

    async #drain() {
        /** @type {Promise<string>[]} */
        const runs = [];
        await this.#runDueJobs(this.#queue, job => {
            const run = this.#runHandler(job);
            const value = valueOf(job);
            runs.push(
                run.then(
                    () => value,
                    error => (error instanceof Reject ? value : error.stack),
                ),
            );
            return run;
        });
        return Promise.all(runs);
    }

    /** @param {api.Job} job */
    async #runHandler(job) {
        this.#running = job;
        this.#lastHandledId = job.id;
        try {
            for (const step of this.#during.splice(0)) {
                await this.#check(step);
            }
        } finally {
            this.#running = undefined;
        }
    }
}

/** @param {api.Jobs} jobs @param {api.Queue} queue @param {api.Handler} handler */
async function runWorker(jobs, queue, handler) {
    const worker = await jobs.worker(queue).start(handler);
    await until(async () => {
        const {ready, running} = await queue.counts();
        return ready + running === 0 || queue.isPaused();
    });
    await worker.close();
    // A rejected job counts as dead before its dead letter exists.
    await until(async () => {
        const running = await collect(queue.listJobs('running')).catch(error => assert.equal(error.kind, 'missing'));
        return !running?.length;
    });
}

/** @param {string} servers */
async function main(servers) {
    assert.ok(servers, 'usage: node tracked-cases.js SERVERS');
    const jobs = new Jobs({servers, logger: {info() {}, warn() {}, error: console.error}});
    const cases = allCases();
    const remaining = cases.values();
    const runRemaining = async () => {
        for (const [heading, ...steps] of remaining) {
            try {
                await new TrackedCase(jobs, (queue, handler) => runWorker(jobs, queue, handler)).run(steps);
            } catch (cause) {
                throw new Error(heading, {cause});
            }
        }
    };
    // Cases run together, because closing a worker takes up to a second. All at once would outlast their timeouts.
    await Promise.all(Array.from({length: 8}, runRemaining));
    await jobs.close();
    console.log(`${cases.length} cases passed`);
}

if (require.main === module) {
    void main(process.argv[2]);
}

exports.allCases = allCases;
exports.collect = collect;
exports.TrackedCase = TrackedCase;
