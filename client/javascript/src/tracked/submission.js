// Checks the options of a tracked job, and converts them to a command.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Command, NewJob} from '../values/fields.js' */
const {randomUUID} = require('node:crypto');
const {checkOptionsObject, millis, required, timeText} = require('../values/fields.js');
const {runningJob} = require('../values/running-job.js');
const {isJobId, suffixOf} = require('./job-store.js');
const {REASON} = require('./records.js');

/** @typedef {NewJob & {submission: Submission}} SubmittedJob */

const MAX_KEY_BYTES = 1024;
/** The other codes of XJOBADD mean a duplicate or a replacement. */
const ADDED = 1;

/** @param {string} key */
const isValidKey = key => Buffer.byteLength(key) <= MAX_KEY_BYTES && key.isWellFormed();

/** @param {string} key */
function checkedKey(key) {
    if (!isValidKey(required(key))) {
        throw new TypeError('a key must be well-formed text of at most 1,024 bytes; use a hash of a longer one');
    }
    return key;
}

/** @param {api.SubmitOptions} options */
function checkMode({key, until, replace = false}) {
    if (![undefined, 'ended', 'started'].includes(until)) {
        throw new TypeError(`until must be 'ended' or 'started', not ${until}`);
    }
    if (typeof replace !== 'boolean') {
        throw new TypeError(`replace must be a boolean, not ${JSON.stringify(replace)}`);
    }
    if (replace && (key === undefined || until === 'ended')) {
        throw new TypeError("replace needs a key, and excludes until: 'ended'");
    }
}

/** @param {api.SubmitOptions} options */
function timeOf({delay, at}) {
    if (at === undefined) {
        return delay === undefined || millis(delay) === 0 ? undefined : timeText(delay);
    }
    if (delay !== undefined) {
        throw new TypeError('a job can have delay or at, but not both');
    }
    if (!(at instanceof Date) || Number.isNaN(at.getTime())) {
        throw new TypeError(`at must be a valid Date, not ${at}; for a duration, use delay`);
    }
    return timeText(at);
}

/**
 * Returns the job whose handler submits its own key for later. Without a time, that key stays a duplicate, or a handler
 * that triggers its own submission would run forever.
 * @param {api.SubmitOptions} options
 */
function ownJob({key, until, replace, delay, at}) {
    const job = until || replace || (delay ?? at) === undefined ? undefined : runningJob();
    return job && isJobId(job.id) && suffixOf(job.id) === key ? job : undefined;
}

class Submission {
    #ownJob;
    /**
     * The serial of the job whose handler submits its own key. `isUntilStarted` then serves only the outbox.
     * @type {string | undefined}
     */
    predecessor;
    /** The answer sets this. */
    isAdded = false;

    /** @param {api.SubmitOptions} options */
    constructor(options) {
        if ('jobId' in Object(options)) {
            throw new TypeError("unknown option 'jobId'; use key, and find the job with queue.job(key)");
        }
        checkOptionsObject(options, 'key until replace delay at');
        checkMode(options);
        this.key = options.key === undefined ? randomUUID() : checkedKey(options.key);
        this.replaces = options.replace ?? false;
        this.isUntilStarted = this.replaces || options.until === 'started';
        this.time = timeOf(options);
        this.#ownJob = ownJob(options);
    }

    /** @param {api.Submission} element of submitAll */
    static of(element) {
        if (element?.fields === undefined) {
            throw new TypeError("submitAll takes objects such as {fields: {user: 17}, key: 'export-17'}");
        }
        return new Submission(Object.fromEntries(Object.entries(element).filter(([name]) => name !== 'fields')));
    }

    /** @param {string} queue @param {NewJob['fields']} fields @returns {SubmittedJob} */
    job(queue, fields) {
        if (fields.some(([name]) => name === REASON)) {
            throw new TypeError(`the field name ${REASON} is reserved`);
        }
        if (this.#ownJob?.queue === queue) {
            [this.predecessor] = this.#ownJob.id.split(':');
            this.isUntilStarted = true;
        }
        // The job has no time, because even a delayed one is sent to the queue's own stream.
        return {queue, fields, key: this.key, submission: this};
    }

    /** @param {NewJob} job @param {Command} options @returns {Command} */
    command(job, options) {
        const words = ['XJOBADD', job.queue, this.key];
        if (this.predecessor) {
            words.push('AFTER', this.predecessor);
        } else if (this.replaces) {
            words.push('REPLACE', 'RETRYING');
        } else if (this.isUntilStarted) {
            words.push('UNTIL', 'STARTED');
        }
        if (this.time) {
            words.push('AT', this.time);
        }
        return [...words, ...options, 'FIELDS', ...job.fields.flat()];
    }

    /**
     * Returns the job's ID.
     * @param {[number, Buffer]} reply
     */
    onReply([code, serial]) {
        this.isAdded = code === ADDED;
        return `${serial}:${this.key}`;
    }
}

exports.checkedKey = checkedKey;
exports.isValidKey = isValidKey;
exports.Submission = Submission;
