// Names one job, or a key's latest job.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {JobRecord} from './job-record.js' */
/** @import {JobStore} from './job-store.js' */
const {inspect} = require('node:util');
const {isRetriable, JobsError} = require('../values/errors.js');
const {checkOptionsObject, KEY, millis, refuseExtra, required} = require('../values/fields.js');
const {isRefusal, JobNotDone, JobRefused, REFUSALS, WaitTimeout} = require('./errors.js');
const {JobStatus} = require('./job-status.js');
const {find, isJobId, isKey, isPosition, keyReference, namesOf, refusePlainId, suffixOf} = require('./job-store.js');
const {RecurringJobs} = require('./recurring-jobs.js');
const {checkedStates, RETRIABLE, STORED, WAITING} = require('./states.js');
const {checkedKey, isValidKey} = require('./submission.js');
const {Waiter} = require('./waiter.js');

const STATES_AS_ARRAY = 'pass several states as an array';

/** @param {string} text */
const isValidId = text => isJobId(text) && isValidKey(suffixOf(text));

/** @param {import('./job-store.js').Verdict} verdict */
function answerOf(verdict) {
    if (typeof verdict !== 'string') {
        throw verdict;
    }
    return verdict === 'uncertain' ? null : verdict === 'changed';
}

/** @implements {api.JobHandle} */
class JobHandle {
    #store;
    #reference;
    #added;

    /** @param {JobStore} store @param {string} reference @param {{added?: boolean, key?: string}} known */
    constructor(store, reference, {added, key} = {}) {
        this.key = namesOf(reference).key ?? key;
        this.#store = store;
        this.#reference = reference;
        this.#added = added;
    }

    /**
     * The ID of a job with a long key is too long to be a key itself.
     * @param {JobStore} store
     * @param {string} key
     */
    static byKey(store, key) {
        const isLongId = isValidId(required(key)) && !isValidKey(key);
        return new JobHandle(store, isLongId ? key : keyReference(checkedKey(key)));
    }

    /**
     * Cancels a job if this text names it only as its ID, and returns nothing otherwise. That is decided before any
     * change, because after a lost reply, a canceled key would seem unused.
     * @param {JobStore} store
     * @param {string} text
     */
    static async cancelIfId(store, text) {
        if (!isValidId(text) || !(await JobHandle.byKey(store, text).#findsId(text))) {
            return undefined;
        }
        const [verdict] = await store.cancel([text], WAITING);
        return answerOf(verdict);
    }

    /** @param {string} id */
    async #findsId(id) {
        try {
            const {reference, state} = await this.#find(false);
            return reference === id && state !== 'unknown';
        } catch (error) {
            if (isRetriable(error)) {
                throw error;
            }
            // The queue may be plain, or the user may have only the right to cancel by key.
            return false;
        }
    }

    /** @param {boolean} isFull */
    async #find(isFull) {
        const [record] = await find([this.#reference], references => this.#store.get(references, isFull));
        return record;
    }

    /** @param {JobStore} store @param {string} id */
    static byId(store, id) {
        if (!isJobId(required(id))) {
            const remedy = 'only the jobs of submit have one, and queue.job takes a key';
            throw new TypeError(`jobById needs an ID of the form SERIAL:KEY, not '${id}'; ${remedy}`);
        }
        checkedKey(suffixOf(id));
        return new JobHandle(store, id);
    }

    get id() {
        const {id} = namesOf(this.#reference);
        if (id === undefined) {
            throw new JobsError("a handle from queue.job follows its key's latest job; read the id of its status()");
        }
        return id;
    }

    get added() {
        if (this.#added === undefined) {
            throw new JobsError('only a handle from submit or submitAll has added; use status() to find a job');
        }
        return this.#added;
    }

    async status() {
        const record = await this.#find(true);
        if (record.state !== 'untracked') {
            return statusOf(this.#store, record);
        }
        const rule = await new RecurringJobs(this.#store).get(suffixOf(record.reference));
        return statusOf(this.#store, rule ?? (await this.#find(true)));
    }

    async failures() {
        const reference = isKey(this.#reference) ? (await this.#find(false)).reference : this.#reference;
        return this.#store.failures(reference);
    }

    /** @param {{signal?: AbortSignal}} options */
    async wait(timeout = Infinity, options = {}) {
        checkOptionsObject(options, 'signal');
        if (typeof timeout !== 'number') {
            throw new TypeError('wait takes milliseconds or undefined, and then options, as in wait(5000, {signal})');
        }
        if (isPosition(this.#reference)) {
            throw new JobsError(`${this} is a plain job, which leaves no outcome to wait for; add it with submit`);
        }
        const waiter = new Waiter(this.#store, this.#reference, millis(timeout));
        const record = await waiter.run(options.signal);
        if (!record) {
            throw new WaitTimeout(this, waiter.last && statusOf(this.#store, waiter.last), waiter.problem);
        }
        const status = statusOf(this.#store, record);
        if (status.state !== 'done') {
            throw new JobNotDone(status);
        }
        return status;
    }

    /** @param {string | readonly string[]} states @param {unknown[]} extra */
    async cancel(states = WAITING, ...extra) {
        refuseExtra(extra, STATES_AS_ARRAY);
        return this.#store.track(this.#change('cancel', checkedStates(states, STORED)));
    }

    /** @param {string | readonly string[]} states @param {unknown[]} extra */
    async retry(states = RETRIABLE, ...extra) {
        refuseExtra(extra, STATES_AS_ARRAY);
        return this.#store.track(this.#change('retry', checkedStates(states, RETRIABLE)));
    }

    /** @param {'cancel' | 'retry'} action @param {string[]} states */
    async #change(action, states) {
        const verdict = await (action === 'cancel' ? this.#cancel(states) : this.#retry(states));
        if (typeof verdict === 'string' && isRefusal(verdict)) {
            throw new JobRefused(`${action} ${this}`, verdict);
        }
        return answerOf(verdict);
    }

    /**
     * Returns the job to change. By its key, a repeated or late request could reach the job's successor.
     * @returns {Promise<{reference: string, state?: string}>}
     */
    async #target() {
        return isKey(this.#reference) ? this.#find(false) : {reference: this.#reference};
    }

    /** @param {string[]} states */
    async #cancel(states) {
        const {reference, state} = await this.#target();
        if (state === 'untracked') {
            return state;
        }
        if (isKey(reference)) {
            refusePlainId(this.#store, suffixOf(reference));
        }
        // An ID names one job, also in place of a key.
        if (isKey(this.#reference) && reference !== this.key) {
            return this.#store.cancelWithEarlier(reference, states);
        }
        const [verdict] = await this.#store.cancel([reference], states);
        return verdict;
    }

    /** @param {string[]} states */
    async #retry(states) {
        const {reference, state} = await this.#target();
        const recurring = new RecurringJobs(this.#store);
        if (isKey(reference)) {
            return state === 'untracked' ? recurring.runByKey(suffixOf(reference), states) : String(state);
        }
        const [verdict] = await this.#store.retry([reference], states);
        return verdict === 'recurring' ? recurring.run(reference, states) : verdict;
    }

    toJSON() {
        return {queue: this.#store.queue, id: namesOf(this.#reference).id, key: this.key, added: this.#added};
    }

    [inspect.custom]() {
        return this.toJSON();
    }

    toString() {
        const {id} = namesOf(this.#reference);
        const {queue} = this.#store;
        return id ? `job ${id} of '${queue}'` : `the job of '${queue}' with the key '${this.key}'`;
    }
}

/** @param {JobStore} store @param {JobRecord} record @returns {api.JobStatus} */
function statusOf(store, record) {
    const handle = new JobHandle(store, record.reference, {key: record.content?.stored?.[KEY]?.toString()});
    if (record.state === 'untracked') {
        throw new JobsError(`${handle} has no status, because ${REFUSALS.untracked}`);
    }
    return new JobStatus(store.queue, record, handle);
}

exports.JobHandle = JobHandle;
exports.statusOf = statusOf;
