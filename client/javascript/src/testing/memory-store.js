// Tracks the jobs of one queue for the test client, by the rules of a node.

'use strict';

/** @import {Entry} from './entry.js' */
/** @import {JobRecord} from '../tracked/job-record.js' */
/** @import {JobStore, Query} from '../tracked/job-store.js' */
/** @import {SubmittedJob} from '../tracked/submission.js' */
/** @import {Waiter} from '../tracked/waiter.js' */
const {clientClosed, JobsError} = require('../values/errors.js');
const {notTracked} = require('../setup/remedies.js');
const {isMessageId} = require('../tracked/history.js');
const {isKey, isPosition, keyReference, mayBeId, NO_CURSOR, suffixOf} = require('../tracked/job-store.js');
const {recordOf, SERIALS_PER_MS} = require('./memory-records.js');
const {RecordedHistory} = require('./recorded-history.js');
const {fitsAsProgress} = require('../worker/progress-reporter.js');
const {UNFINISHED, WAITING} = require('../tracked/states.js');

/**
 * What a store needs of the backend, which has the waiting jobs of all queues.
 * @typedef {object} EntryStorage
 * @property {boolean} isClosed
 * @property {() => number} now
 * @property {() => string} nextId
 * @property {(queue: string) => {attempts: number}} policy
 * @property {(job: import('../values/fields.js').NewJob, details: Partial<Entry>) => Entry} append
 * @property {(queue: string) => Set<Entry>} entries
 * @property {(queue: string, key: string) => Entry | undefined} findScheduled
 * @property {(entry: Entry) => import('../../api.js').JobState} stateOf
 */

const LONGEST_WAIT_MS = 900;
const UNSTARTED = ['scheduled', 'ready'];

/** A rule skips a run while its previous one has one of these states. @type {Record<string, string[]>} */
const SKIPPING_STATES = {allow: [], 'skip-if-waiting': ['ready'], 'skip-if-unfinished': UNFINISHED};

/** @param {Entry} entry */
const sequenceOf = entry => Number(entry.id.split('-')[1]);

/** @implements {JobStore} */
class MemoryStore {
    isTracked = false;
    isOrdered = false;
    plainId = /^(0|\d{13})-\d+$/;
    keepDead = Infinity;
    history = new RecordedHistory();
    #backend;
    /** The running and ended jobs. The backend has those that wait. @type {Set<Entry>} */
    #taken = new Set();
    /** Each tracked job by its ID, and the latest ones by their key's reference. @type {Map<string, Entry>} */
    #named = new Map();
    /** @type {Set<Waiter>} */
    #waiters = new Set();
    #lastSerial = 0;

    /** @param {string} queue @param {EntryStorage} backend */
    constructor(queue, backend) {
        this.queue = queue;
        this.#backend = backend;
    }

    /** @template T @param {Promise<T>} call */
    track(call) {
        return call;
    }

    #checkOpen() {
        if (this.#backend.isClosed) {
            throw clientClosed();
        }
    }

    #checkUsable() {
        this.#checkOpen();
        if (!this.isTracked) {
            throw notTracked(this.queue);
        }
    }

    // Submitting.

    /** @param {SubmittedJob} job */
    checkSubmission({submission}) {
        this.#checkUsable();
        const isDuplicate = this.#holder(submission) && !submission.replaces;
        if (!isDuplicate && this.#hasPlainJob(submission.key)) {
            throw new JobsError(`the key '${submission.key}' belongs to a job of schedule or repeat; cancel it first`);
        }
    }

    /** @param {SubmittedJob} job @param {number} [dueAt] */
    submit(job, dueAt) {
        const {submission} = job;
        const holder = this.#holder(submission);
        const jobId = holder?.jobId ?? `${this.#nextSerial()}:${submission.key}`;
        submission.isAdded = !holder;
        if (holder && !submission.replaces) {
            return jobId;
        }
        if (holder) {
            this.#move(holder, 'unknown');
        }
        for (const old of submission.replaces ? this.inStates('running') : []) {
            old.isSuperseded ||= old.jobId !== undefined && suffixOf(old.jobId) === submission.key;
        }
        const entry = this.#backend.append(job, {dueAt, jobId});
        this.#named.set(jobId, entry).set(keyReference(submission.key), entry);
        this.#notify();
        return jobId;
    }

    #nextSerial() {
        this.#lastSerial = Math.max(this.#lastSerial + 1, this.#backend.now() * SERIALS_PER_MS);
        return this.#lastSerial;
    }

    /** @param {{key: string, isUntilStarted?: boolean, replaces?: boolean, predecessor?: string}} submission */
    #holder({key, isUntilStarted, replaces, predecessor}) {
        const own = predecessor === undefined ? undefined : this.#named.get(`${predecessor}:${key}`);
        if (this.#stateOf(own) === 'canceled') {
            return own;
        }
        const latest = this.#named.get(keyReference(key));
        const followsAnother = predecessor !== undefined && latest?.jobId !== `${predecessor}:${key}`;
        const holding = isUntilStarted && !followsAnother ? UNSTARTED : UNFINISHED;
        return (replaces ? WAITING : holding).includes(this.#stateOf(latest)) ? latest : undefined;
    }

    /** @param {string} key */
    #hasPlainJob(key) {
        const scheduled = this.#backend.findScheduled(this.queue, key);
        return scheduled !== undefined && scheduled.jobId === undefined;
    }

    // Reading.

    /** @param {string[]} references */
    async get(references) {
        this.#checkUsable();
        return references.map(reference => this.#lookUp(reference));
    }

    /** @param {string} reference @returns {JobRecord} */
    #lookUp(reference) {
        const key = suffixOf(reference);
        if (isKey(reference) && !this.#holder({key}) && this.#hasPlainJob(key)) {
            return {state: 'untracked', reference};
        }
        const entry = this.#find(reference);
        return entry && entry.state !== 'unknown' ? this.#describe(entry) : {state: 'unknown', reference};
    }

    /** @param {string} cursor @param {Query} query */
    async list(cursor, {states, newestFirst, count}) {
        this.#checkUsable();
        const direction = newestFirst ? -1 : 1;
        const rest = this.inStates(...states)
            .filter(entry => cursor === NO_CURSOR || direction * (sequenceOf(entry) - Number(cursor)) > 0)
            .sort((one, other) => direction * (sequenceOf(one) - sequenceOf(other)));
        const records = rest.slice(0, count).map(entry => this.#describe(entry));
        return {cursor: rest.length > count ? String(sequenceOf(rest[count - 1])) : NO_CURSOR, records};
    }

    /** @param {string} reference or the ID of a plain job */
    async failures(reference) {
        if (isMessageId(reference)) {
            this.#checkOpen();
            return this.history.of(reference);
        }
        this.#checkUsable();
        const entry = this.#lookUp(reference).state === 'untracked' ? undefined : this.#find(reference);
        return entry && entry.state !== 'unknown' ? this.history.of(entry.messageId) : [];
    }

    /** @param {string} key */
    async scheduledPosition(key) {
        const entry = this.#backend.findScheduled(this.queue, key);
        return entry && this.#describe(entry).position;
    }

    /** @param {string[]} states */
    inStates(...states) {
        return this.#all().filter(entry => states.includes(this.#stateOf(entry)));
    }

    #all() {
        return [...this.#backend.entries(this.queue), ...this.#taken];
    }

    /** @param {string} reference */
    #find(reference) {
        if (!isPosition(reference)) {
            return this.#named.get(reference);
        }
        const id = suffixOf(reference);
        return this.#all().find(entry => entry.id === id && this.#describe(entry).position === reference);
    }

    /** @param {Entry} [entry] */
    #stateOf(entry) {
        return entry ? this.#backend.stateOf(entry) : 'unknown';
    }

    /** @param {Entry} entry */
    #describe(entry) {
        return recordOf(entry, this.#stateOf(entry), this.#backend.policy(this.queue).attempts);
    }

    // Waiting.

    /** @param {Waiter} waiter */
    watch(waiter) {
        this.#checkUsable();
        waiter.giveUpIn(Math.min(waiter.timeout, LONGEST_WAIT_MS));
        waiter.onEnd = () => this.#waiters.delete(waiter);
        this.#waiters.add(waiter);
        this.#show(waiter);
    }

    /** @param {Waiter} waiter */
    #show(waiter) {
        const record = this.#lookUpKeyOrId(waiter.reference);
        waiter.onRecord(
            UNFINISHED.includes(record.state) ? {...record, content: undefined} : record,
            performance.now(),
        );
        waiter.problem = 'the test client runs jobs only in drain, so call that before or during the wait';
    }

    /** @param {string} reference */
    #lookUpKeyOrId(reference) {
        const record = this.#poll(reference);
        const byId = record.state === 'unknown' && mayBeId(reference) ? this.#poll(suffixOf(reference)) : record;
        return byId.state === 'unknown' ? record : byId;
    }

    /**
     * A test waits only after the run, so it gets what a wait during the run would have seen in a cluster.
     * @param {string} reference
     */
    #poll(reference) {
        const record = this.#lookUp(reference);
        const entry = this.#named.get(reference);
        return record.state === 'unknown' && entry?.isTrimmed ? this.#describe({...entry, state: 'dead'}) : record;
    }

    #notify() {
        this.#waiters.forEach(waiter => this.#show(waiter));
    }

    // Changes.

    /** @param {string[]} references @param {string[]} states */
    async cancel(references, states) {
        return references.map(reference => this.#change(reference, states, entry => this.#cancel(entry)));
    }

    /** @param {string[]} references @param {string[]} states */
    async retry(references, states) {
        return references.map(reference => this.#change(reference, states, entry => this.#retry(entry)));
    }

    /** @param {string} reference @param {string[]} states */
    async cancelWithEarlier(reference, states) {
        const verdict = this.#change(reference, states, entry => this.#cancel(entry));
        const serial = isKey(reference) ? Infinity : Number.parseInt(reference);
        return verdict !== 'ordered' && this.cancelKey(suffixOf(reference), states, serial) ? 'changed' : verdict;
    }

    /**
     * Cancels the key's unfinished jobs below a serial, and tells whether there were any.
     * @param {string} key
     */
    cancelKey(key, states = WAITING, serial = Infinity) {
        const unfinished = this.inStates(...states.filter(state => UNFINISHED.includes(state)));
        const own = unfinished.filter(({jobId}) => jobId && suffixOf(jobId) === key && Number.parseInt(jobId) < serial);
        return own.map(entry => this.#cancel(entry)).includes('changed');
    }

    /** @param {string} position */
    async runNow(position) {
        const rule = this.#find(position);
        if (!rule) {
            return 'unknown';
        }
        if (SKIPPING_STATES[rule.overlap ?? 'skip-if-waiting'].includes(this.#stateOf(rule.previousRun))) {
            return 'overlap';
        }
        const run = {queue: this.queue, fields: Object.entries(rule.stored), key: rule.key};
        rule.previousRun = this.#backend.append(run, {dueAt: this.#backend.now()});
        return 'changed';
    }

    /** @param {string} reference @param {string[]} states @param {(entry: Entry) => string} action */
    #change(reference, states, action) {
        this.#checkUsable();
        const entry = this.#find(reference);
        if (entry?.rule !== undefined) {
            return 'recurring';
        }
        const state = this.#stateOf(entry);
        return entry && states.includes(state) ? action(entry) : state;
    }

    /** @param {Entry} entry */
    #cancel(entry) {
        const state = this.#stateOf(entry);
        if (state === 'running' && this.isOrdered) {
            return 'ordered';
        }
        this.end(entry, UNFINISHED.includes(state) ? 'canceled' : 'unknown');
        if (state === 'running') {
            entry.run?.cancellation.request('lost');
        }
        return 'changed';
    }

    /** @param {Entry} entry */
    #retry(entry) {
        const {queue, stored, jobId, key, state, lastProgress} = entry;
        if (state === 'retrying') {
            return 'changed'; // Its worker retries it at once in any case.
        }
        if (jobId && state === 'dead' && this.#holder({key: suffixOf(jobId)})) {
            return 'taken';
        }
        this.#move(entry, 'unknown');
        const moved = this.#backend.append({queue, fields: Object.entries(stored), key}, {jobId, lastProgress});
        this.history.move(entry, moved);
        if (jobId) {
            this.#named.set(jobId, moved).set(keyReference(suffixOf(jobId)), moved);
        }
        this.#notify();
        return 'changed';
    }

    /**
     * @param {Entry} entry
     * @param {import('../values/job.js').HandlerContext} context
     * @param {number} attempt
     * @param {string} worker
     */
    start(entry, context, attempt, worker) {
        entry.attempts = attempt;
        entry.worker = worker;
        entry.startedAt = this.#backend.now();
        entry.progress = undefined;
        entry.error = undefined;
        entry.run = context;
        context.onProgress = text => {
            if (entry.jobId && fitsAsProgress(text) && !context.hasEnded) {
                entry.progress = text;
                entry.lastProgress = text;
                this.#notify();
            }
        };
        this.#move(entry, 'running');
        this.#notify();
    }

    /** @param {Entry} entry @param {Pick<Entry, 'attempts' | 'error' | 'retryAt'>} details */
    awaitRetry(entry, details) {
        this.#move(Object.assign(entry, details), 'retrying');
        this.#notify();
    }

    /** @param {Entry} entry @param {'done' | 'dead' | 'canceled' | 'unknown'} state @param {string} [error] */
    end(entry, state, error) {
        entry.id = this.isTracked ? this.#backend.nextId() : entry.id;
        entry.endedAt = this.#backend.now();
        entry.error = error;
        // A plain job leaves no outcome.
        this.#move(entry, entry.jobId || state === 'dead' ? state : 'unknown');
        this.#notify();
    }

    /** Applies keepDead. */
    trimDead() {
        if (this.keepDead !== Infinity) {
            const newestFirst = this.inStates('dead').reverse();
            for (const entry of newestFirst.slice(this.keepDead)) {
                entry.isTrimmed = true;
                this.#move(entry, 'unknown');
            }
        }
    }

    /** @param {Entry} entry @param {Entry['state']} state */
    #move(entry, state) {
        entry.state = state;
        this.#backend.entries(this.queue).delete(entry);
        if ((this.isTracked || entry.isCounted) && state !== 'unknown') {
            this.#taken.add(entry);
        } else {
            this.#taken.delete(entry);
        }
    }

    clear() {
        this.#taken.forEach(entry => this.#move(entry, 'unknown'));
        this.#named.clear();
        this.history.clear();
        this.#notify();
    }

    close() {
        this.#waiters.forEach(waiter => waiter.fail(clientClosed()));
    }
}

exports.MemoryStore = MemoryStore;
