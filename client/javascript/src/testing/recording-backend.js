// Keeps the jobs of the test client in memory. Only a wait uses a timer, so it works under fake ones.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {NewJob} from '../values/fields.js' */
/** @import {Row} from '../producer/outbox-row.js' */
/** @import {Backend} from '../client/queue.js' */
/** @import {Entry} from './entry.js' */
const {clientClosed, JobsError, SendError} = require('../values/errors.js');
const {encode, KEY, required, TIME} = require('../values/fields.js');
const {Job} = require('../values/job.js');
const {JobHandle} = require('../tracked/job-handle.js');
const {isJobId} = require('../tracked/job-store.js');
const {Submission} = require('../tracked/submission.js');
const {MemoryStore} = require('./memory-store.js');
const {declaredPolicy} = require('../setup/queue-options.js');
const {hasStrictOrder, redeclared} = require('./declarations.js');

/** @typedef {{name: string, queues: string[], state: string}} StartedWorker */

/**
 * Reads what timeText has written.
 * @param {string} time
 * @param {number} now
 */
function dueTime(time, now) {
    if (!time.startsWith('+')) {
        return time === '0' ? now : Date.parse(time);
    }
    const delay = /^\+(\d{1,9})s(?:(\d+)ms)?$/.exec(time);
    if (!delay) {
        throw new SendError(new JobsError(`the delay ${time} is too long`), [], 0);
    }
    return now + 1000 * Number(delay[1]) + Number(delay[2] ?? 0);
}

/** @param {Entry} entry @param {number} now */
const isDue = (entry, now) => entry.rule === undefined && (entry.dueAt ?? now) <= now;

/** @param {Entry} entry @returns {api.RecordedJob} */
function asRecorded({queue, id, jobId, stored, dueAt, key, rule}) {
    const job = new Job(queue, jobId ?? id, stored, async () => 1);
    const fields = Object.fromEntries(Object.keys(job.fields).map(name => [name, job.text(name)]));
    return {queue, job, fields, dueAt: dueAt === undefined ? undefined : new Date(dueAt), key, rule};
}

/** @implements {Backend} */
class RecordingBackend {
    isClosed = false;
    /** While a job runs before its time, delays count from that time. */
    runningAt = 0;
    /** The kinds with which the next sends fail. @type {api.ErrorKind[]} */
    failures = [];
    /** So many of the next attempts exceed their time limit. */
    plannedTimeouts = 0;
    /** @type {Map<string, api.QueueOptions>} */
    #options = new Map();
    /** The queues that were declared with attempts. @type {Set<string>} */
    #capped = new Set();
    /** For each queue, in the order of sending. @type {Map<string, Set<Entry>>} */
    #entries = new Map();
    /** @type {Map<string, string[]>} */
    #sentOnce = new Map();
    /** @type {Map<string, MemoryStore>} */
    #stores = new Map();
    /** @type {Set<string>} */
    #paused = new Set();
    /** In the order of starting. @type {StartedWorker[]} */
    #workers = [];
    #lastId = 0;

    /** @param {string} queue @param {api.QueueOptions} options */
    declare(queue, options) {
        const old = this.#options.get(queue);
        const stored = old ? redeclared(queue, old, options) : {...options};
        this.#options.set(queue, stored);
        if (options.attempts !== undefined) {
            this.#capped.add(queue);
        }
        const store = this.store(queue);
        if (stored.keepDead !== undefined) {
            store.keepDead = Number(stored.keepDead);
            store.trimDead();
        }
        store.isTracked ||= options.tracked ?? false;
        store.isOrdered = stored.orderBy !== undefined || hasStrictOrder(stored);
    }

    /** @param {string} queue @param {number} attempts */
    allowAttempts(queue, attempts) {
        if (attempts > this.policy(queue).attempts && !this.#capped.has(queue)) {
            this.#options.set(queue, {...this.#options.get(queue), attempts});
        }
    }

    /** @param {string} queue */
    policy(queue) {
        return declaredPolicy(queue, this.#options.get(queue) ?? {});
    }

    /** @param {string} queue @returns {MemoryStore} */
    store(queue) {
        return this.#stores.getOrInsertComputed(queue, () => new MemoryStore(queue, this));
    }

    /** @template T @param {Promise<T>} call */
    track(call) {
        return call;
    }

    /** @param {NewJob[]} jobs @param {string} [deduplicationId] */
    async add(jobs, deduplicationId) {
        if (jobs.length === 0) {
            return [];
        }
        this.#failIfAsked();
        if (deduplicationId === undefined) {
            return jobs.map(job => this.record(job));
        }
        const name = JSON.stringify([jobs[0].queue, deduplicationId]);
        return this.#sentOnce.getOrInsertComputed(name, () => [this.record(jobs[0])]);
    }

    /** @param {NewJob} job @param {api.Overlap} [overlap] */
    async addRecurring(job, overlap) {
        this.#failIfAsked();
        const previousRun = this.findScheduled(job.queue, required(job.key))?.previousRun;
        this.#put(job, {rule: job.time, overlap, previousRun});
    }

    /** @param {string} queue @param {import('../tracked/submission.js').SubmittedJob[]} jobs */
    async submit(queue, jobs) {
        this.#failIfAsked();
        const store = this.store(queue);
        const times = jobs.map(({submission: {time}}) => (time ? dueTime(time, this.now()) : undefined));
        try {
            jobs.forEach(job => store.checkSubmission(job));
        } catch (error) {
            throw new SendError(error, [], 0);
        }
        return jobs.map((job, i) => store.submit(job, times[i]));
    }

    #failIfAsked() {
        if (this.isClosed) {
            throw new SendError(clientClosed(), [], 0);
        }
        const kind = this.failures.shift();
        if (kind) {
            throw new SendError(new JobsError('the test has called failNextSend', {kind}), [], 0);
        }
    }

    /** @param {NewJob} job */
    record(job) {
        return this.#put(job, job.time ? {dueAt: dueTime(job.time, this.now())} : {});
    }

    /**
     * Does what a relay would. The outbox needs no cluster, so neither closing nor failNextSend affects it.
     * @param {Row} row
     */
    async recordRow({queue, json, time, delayMs, key}) {
        if (json === null) {
            await this.cancel(queue, required(key));
            return;
        }
        const {[KEY]: mode, ...fields} = JSON.parse(json);
        const afterDelay = delayMs === undefined ? undefined : this.now() + delayMs;
        const dueAt = time === undefined ? afterDelay : Date.parse(time);
        // If the relay holds a row or marks it as failed, its sender sees no error.
        const old = key === undefined ? undefined : this.findScheduled(queue, key);
        if (mode === undefined) {
            if (!old?.rule && !old?.jobId) {
                this.#put({queue, fields: encode(fields), key}, {dueAt});
            }
        } else if (this.store(queue).isTracked && (!old || old.jobId)) {
            const options = mode.submit === 'replace' ? {key, replace: true} : {key, until: mode.submit};
            this.store(queue).submit(new Submission(options).job(queue, encode(fields)), dueAt);
        }
    }

    /** @param {NewJob} job @param {Partial<Entry>} timing */
    #put(job, timing) {
        if (job.key) {
            this.#replace(job.queue, job.key, timing.rule !== undefined);
        }
        return this.append(job, timing).id;
    }

    /** @param {NewJob} job @param {Partial<Entry>} details @returns {Entry} */
    append({queue, fields, key}, details) {
        const stored = Object.fromEntries(fields);
        if (details.dueAt !== undefined) {
            // A fake clock may start in 1970, and a job expects 13 digits.
            stored[TIME] = Buffer.from(String(details.dueAt).padStart(13, '0'));
        }
        if (key) {
            stored[KEY] = Buffer.from(key);
        }
        const id = this.nextId();
        const entry = {queue, id, messageId: id, stored, key, readyAt: details.dueAt ?? this.now(), ...details};
        this.entries(queue).add(entry);
        return entry;
    }

    nextId() {
        this.#lastId++;
        return `0-${this.#lastId}`;
    }

    /** @param {string} queue @param {string} key @param {boolean} recurs */
    #replace(queue, key, recurs) {
        const old = this.findScheduled(queue, key);
        if (!old) {
            return;
        }
        if (old.jobId) {
            throw new SendError(new JobsError(`the key '${key}' belongs to a tracked job; cancel it first`), [], 0);
        }
        if ((old.rule !== undefined) !== recurs) {
            const problem = `a recurring and a one-time job can't replace each other; cancel '${key}' first`;
            throw new SendError(new JobsError(problem), [], 0);
        }
        this.entries(queue).delete(old);
    }

    /** @param {string} queue @param {string} key */
    async cancel(queue, key) {
        // A key is canceled before this call returns, as a test may expect.
        const byId = isJobId(required(key)) ? await JobHandle.cancelIfId(this.store(queue), key) : undefined;
        if (byId !== undefined) {
            return byId;
        }
        const hadTrackedJob = this.store(queue).cancelKey(key);
        return this.#remove(queue, key) || hadTrackedJob;
    }

    /** @param {string} queue @param {string} key */
    #remove(queue, key) {
        const found = this.findScheduled(queue, key);
        if (found) {
            this.store(queue).end(found, 'unknown');
        }
        return found !== undefined;
    }

    /**
     * As in a cluster, a key no longer reaches a job that is due.
     * @param {string} queue
     * @param {string} key
     */
    findScheduled(queue, key) {
        return this.#waiting(queue).find(entry => entry.key === key);
    }

    /** @param {string} queue @param {number} most */
    async scheduled(queue, most) {
        const waiting = this.#waiting(queue);
        waiting.sort((a, b) => (a.dueAt ?? Number.MAX_VALUE) - (b.dueAt ?? Number.MAX_VALUE));
        const first = waiting.slice(0, most).map(asRecorded);
        return first.map(({job, dueAt, rule}) => ({job, nextRun: dueAt, rule, skippedRuns: 0}));
    }

    /** @param {string} queue */
    async counts(queue) {
        const scheduled = this.#waiting(queue).length;
        const running = this.store(queue).inStates('running').length;
        const retrying = this.store(queue).inStates('retrying').length;
        const dead = this.store(queue).inStates('dead').length;
        return {scheduled, ready: this.entries(queue).size - scheduled, running, retrying, dead};
    }

    /** @param {StartedWorker} worker */
    nameWorker(worker) {
        return `test-${this.#workers.push(worker)}`;
    }

    /** @param {string} queue */
    async workers(queue) {
        const jobs = this.store(queue).inStates('running');
        const live = this.#workers.filter(worker => worker.state === 'running' && worker.queues.includes(queue));
        return live.map(({name}) => ({name, running: jobs.filter(job => job.worker === name).length}));
    }

    /** @param {Entry} entry @returns {api.JobState} */
    stateOf(entry) {
        return entry.state ?? (isDue(entry, this.now()) ? 'ready' : 'scheduled');
    }

    /** @param {string} queue @param {string | undefined} group @param {boolean} isPaused */
    async setPaused(queue, group, isPaused) {
        if (isPaused) {
            this.#paused.add(queue);
        } else {
            this.#paused.delete(queue);
        }
    }

    /** @param {string} queue */
    async isPaused(queue) {
        return this.#paused.has(queue);
    }

    /** @param {string} queue */
    recorded(queue) {
        const started = this.store(queue).inStates('running', 'retrying');
        return [...started.filter(entry => entry.jobId), ...this.entries(queue)].map(asRecorded);
    }

    /**
     * Removes the earliest job that is due.
     * @param {string} queue
     * @param {number} until
     */
    takeDue(queue, until) {
        if (this.#paused.has(queue)) {
            return undefined;
        }
        const entries = this.entries(queue);
        /** @type {Entry | undefined} */
        let first;
        for (const entry of entries) {
            if (isDue(entry, until) && entry.readyAt < (first?.readyAt ?? Infinity)) {
                first = entry;
            }
            // No later job overtakes one that was ready at once.
            if (entry.dueAt === undefined && entry.rule === undefined) {
                break;
            }
        }
        if (first) {
            entries.delete(first);
        }
        return first;
    }

    clear() {
        this.#entries.clear();
        this.#sentOnce.clear();
        this.failures = [];
        this.plannedTimeouts = 0;
        this.#paused.clear();
        this.#stores.forEach(store => store.clear());
    }

    close() {
        this.isClosed = true;
        this.#stores.forEach(store => store.close());
    }

    now() {
        return Math.max(Date.now(), this.runningAt);
    }

    /** @param {string} queue */
    #waiting(queue) {
        const now = this.now();
        return [...this.entries(queue)].filter(entry => !isDue(entry, now));
    }

    /** @param {string} queue */
    entries(queue) {
        return this.#entries.getOrInsertComputed(queue, () => new Set());
    }
}

exports.RecordingBackend = RecordingBackend;
