// Keeps the jobs of the test client in memory. It uses no timer, so it works under fake ones.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {NewJob} from '../fields.js' */
/** @import {Row} from '../producer/outbox.js' */
/** @import {Backend} from './queue.js' */
const {JobsError, SendError} = require('../errors.js');
const {encode, KEY, required, TIME} = require('../fields.js');
const {Job} = require('../job.js');

/**
 * @typedef {object} Entry
 * @property {string} queue
 * @property {string} id
 * @property {Record<string, Buffer>} stored
 * @property {number} readyAt
 * @property {number} [dueAt]
 * @property {string} [key]
 * @property {string} [rule]
 */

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
function asRecorded({queue, id, stored, dueAt, key, rule}) {
    const job = new Job(queue, id, stored, async () => 1);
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
    /** For each queue, in the order of sending. @type {Map<string, Set<Entry>>} */
    #entries = new Map();
    /** @type {Map<string, string[]>} */
    #sentOnce = new Map();
    #lastId = 0;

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
        const ids = this.#sentOnce.get(name) ?? [this.record(jobs[0])];
        this.#sentOnce.set(name, ids);
        return ids;
    }

    /** @param {NewJob} job */
    async addRecurring(job) {
        this.#failIfAsked();
        this.#store(job, {rule: job.time});
    }

    #failIfAsked() {
        if (this.isClosed) {
            throw new SendError(new JobsError('the client is closed', {kind: 'closed'}), [], 0);
        }
        const kind = this.failures.shift();
        if (kind) {
            throw new SendError(new JobsError('the test has called failNextSend', {kind}), [], 0);
        }
    }

    /** @param {NewJob} job */
    record(job) {
        return this.#store(job, job.time ? {dueAt: dueTime(job.time, this.#now())} : {});
    }

    /**
     * Does what a relay would. The outbox needs no cluster, so neither closing nor failNextSend affects it.
     * @param {Row} row
     */
    recordRow({queue, json, time, delayMs, key}) {
        if (json === null) {
            this.#remove(queue, required(key));
            return;
        }
        // A row with a recurring job's key fails in the relay, and its sender sees no error.
        if (key !== undefined && this.#find(queue, key)?.rule !== undefined) {
            return;
        }
        const afterDelay = delayMs === undefined ? undefined : this.#now() + delayMs;
        const dueAt = time === undefined ? afterDelay : Date.parse(time);
        this.#store({queue, fields: encode(JSON.parse(json)), key}, {dueAt});
    }

    /** @param {NewJob} job @param {{dueAt?: number, rule?: string}} timing */
    #store({queue, fields, key}, timing) {
        const stored = Object.fromEntries(fields);
        if (timing.dueAt !== undefined) {
            // A fake clock may start in 1970, and a job expects 13 digits.
            stored[TIME] = Buffer.from(String(timing.dueAt).padStart(13, '0'));
        }
        if (key) {
            stored[KEY] = Buffer.from(key);
            this.#replace(queue, key, timing.rule !== undefined);
        }
        this.#lastId++;
        const id = `0-${this.#lastId}`;
        this.#of(queue).add({queue, id, stored, key, readyAt: timing.dueAt ?? this.#now(), ...timing});
        return id;
    }

    /** @param {string} queue @param {string} key @param {boolean} recurs */
    #replace(queue, key, recurs) {
        const old = this.#find(queue, key);
        if (!old) {
            return;
        }
        if ((old.rule !== undefined) !== recurs) {
            const problem = `a recurring and a one-time job can't replace each other; cancel '${key}' first`;
            throw new SendError(new JobsError(problem), [], 0);
        }
        this.#of(queue).delete(old);
    }

    /** @param {string} queue @param {string} key */
    async cancel(queue, key) {
        return this.#remove(queue, required(key));
    }

    /** @param {string} queue @param {string} key */
    #remove(queue, key) {
        const found = this.#find(queue, key);
        return found !== undefined && this.#of(queue).delete(found);
    }

    /**
     * As in a cluster, a key no longer reaches a job that is due.
     * @param {string} queue
     * @param {string} key
     */
    #find(queue, key) {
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
        return {scheduled, ready: this.#of(queue).size - scheduled, running: 0, retrying: 0, dead: 0};
    }

    /** @param {string} queue */
    recorded(queue) {
        return [...this.#of(queue)].map(asRecorded);
    }

    /**
     * Removes the earliest job that is due.
     * @param {string} queue
     * @param {number} until
     */
    takeDue(queue, until) {
        const entries = this.#of(queue);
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
    }

    #now() {
        return Math.max(Date.now(), this.runningAt);
    }

    /** @param {string} queue */
    #waiting(queue) {
        const now = this.#now();
        return [...this.#of(queue)].filter(entry => !isDue(entry, now));
    }

    /** @param {string} queue */
    #of(queue) {
        const entries = this.#entries.get(queue) ?? new Set();
        this.#entries.set(queue, entries);
        return entries;
    }
}

exports.RecordingBackend = RecordingBackend;
