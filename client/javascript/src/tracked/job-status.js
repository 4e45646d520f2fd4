// A job as it was at one moment. What can throw is not an own property, so that printing a status is safe.

'use strict';

/** @import * as api from '../../api.js' */
const {JobsError} = require('../values/errors.js');
const {KEY} = require('../values/fields.js');
const {decodeProgress, HandlerContext, Job} = require('../values/job.js');
const {JobNotDone} = require('./errors.js');
const {namesOf} = require('./job-store.js');

/** @param {number} [time] */
const dateOf = time => (time === undefined ? undefined : new Date(time));

/** @implements {api.JobStatus} */
class JobStatus {
    #queue;
    #content;
    #handle;
    #lastProgress;

    /** @param {string} queue @param {import('./job-record.js').JobRecord} record @param {api.JobHandle} handle */
    constructor(queue, record, handle) {
        const {id, key} = namesOf(record.reference);
        this.id = id;
        this.key = key ?? record.content?.stored?.[KEY]?.toString();
        this.state = /** @type {api.JobState} */ (record.state);
        this.attempts = record.attempts ?? 0;
        this.maxAttempts = record.maxAttempts;
        this.progress = decodeProgress(record.progress);
        this.lastProgress = decodeProgress(record.lastProgress);
        this.worker = record.worker;
        this.error = record.error;
        this.submittedAt = dateOf(record.submitted);
        this.startedAt = dateOf(record.started);
        this.nextRun = dateOf(record.nextRun);
        this.endedAt = dateOf(record.ended);
        this.#queue = queue;
        this.#content = record.content;
        this.#handle = handle;
        this.#lastProgress = record.lastProgress;
    }

    get handle() {
        return this.#handle;
    }

    get type() {
        return this.state === 'unknown' ? undefined : this.#read('type').type;
    }

    get fields() {
        return this.job.fields;
    }

    get job() {
        const {stored} = this.#read('fields');
        if (!stored) {
            const cause = 'they exceeded 64 KiB, the cluster lacked room, or an operator deleted the job';
            throw new JobsError(`the fields of ${this.#handle} were dropped, because ${cause}`);
        }
        const context = new HandlerContext();
        context.hasEnded = true;
        context.readLastProgress = async () => this.#lastProgress;
        return new Job(this.#queue, String(this.id), stored, async () => this.attempts, context);
    }

    result() {
        const text = this.resultText();
        try {
            return JSON.parse(text);
        } catch (cause) {
            throw new JobsError(`the result of ${this.#handle} is not JSON; read it with resultText`, {cause});
        }
    }

    resultText() {
        if (this.state !== 'done') {
            throw new JobNotDone(this);
        }
        const {result, isResultDropped} = this.#read('result');
        if (isResultDropped) {
            const remedy = 'store large results elsewhere, and set their address as the result';
            throw new JobsError(`${this.#handle} is done, but its result did not fit and was dropped; ${remedy}`);
        }
        if (result === undefined) {
            const remedy = 'its handler must call job.setResult, because return values are not stored';
            throw new JobsError(`${this.#handle} is done, but has no result; ${remedy}`);
        }
        return result;
    }

    /** @param {string} part */
    #read(part) {
        if (this.state === 'unknown') {
            throw new JobsError(`${this.#handle} is unknown, so it has no ${part}`);
        }
        if (!this.#content) {
            throw new JobsError(`a wait that times out does not read the ${part} of ${this.#handle}; call status()`);
        }
        return this.#content;
    }

    /** @returns {object} */
    toJSON() {
        return {...this, type: this.#content?.type};
    }

    toString() {
        return `${this.#handle} is ${this.state}`;
    }
}

exports.JobStatus = JobStatus;
