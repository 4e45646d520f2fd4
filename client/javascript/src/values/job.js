// What a handler gets.

'use strict';

/** @import * as api from '../../api.js' */
const {Cancellation} = require('./cancellation.js');
const {CONTEXT} = require('./copies.js');
const {checkOptions, encode, KEY, required, TIME, timeText, TYPE} = require('./fields.js');
const {toJson} = require('./json.js');
const {FollowUps} = require('./follow-ups.js');
const {noteJsonError} = require('./unreadable.js');

/** @param {api.Job} job @returns {HandlerContext | undefined} */
const contextOf = job => Reflect.get(job, CONTEXT);

/** @param {string} subject @param {unknown} value */
function encodeValue(subject, value) {
    try {
        return toJson(value, true);
    } catch (cause) {
        throw new TypeError(`the ${subject} can't be stored as JSON: ${cause.message}`, {cause});
    }
}

/** @param {string} [json] */
const decodeValue = json => (json === undefined ? undefined : JSON.parse(json));

/**
 * A handler in Java may store any text as its progress.
 * @param {string} [text]
 * @returns {unknown}
 */
function decodeProgress(text) {
    try {
        return decodeValue(text);
    } catch {
        return text;
    }
}

/** What a job shares with its worker. */
class HandlerContext {
    hasEnded = false;
    cancellation = new Cancellation();
    /** The worker's run, whose type belongs to a higher layer. @type {unknown} */
    run;
    /** As JSON, like the progress. @type {string | undefined} */
    result;
    /** @type {string | undefined} */
    progress;
    /** @type {((json: string) => void) | undefined} */
    onProgress;
    /** Without it, the last progress is the one that was set here. @type {(() => Promise<string | undefined>) | undefined} */
    readLastProgress;
    /** @type {api.Death | undefined} */
    death;

    // The dispatcher sets these.
    /** @type {import('./retry-policy.js').RetryPolicy | undefined} */
    retry;
    timeLimit = Infinity;
    queueAttempts = Infinity;
    /** @type {((options: import('./handler-options.js').HandlerOptions) => void) | undefined} */
    onRoute;

    /** @param {import('./middleware.js').MiddlewareChain} [middleware] */
    constructor(middleware) {
        this.followUps = new FollowUps(middleware);
    }
}

/** @implements {api.Job} */
class Job {
    #context;

    /**
     * @param {string} queue
     * @param {string} id
     * @param {Record<string, Buffer>} stored
     * @param {() => Promise<number>} attempt
     */
    constructor(queue, id, stored, attempt, context = new HandlerContext()) {
        const {[TIME]: time, [KEY]: key, ...fields} = stored;
        this.queue = queue;
        this.id = id;
        this.fields = fields;
        this.type = fields[TYPE]?.toString();
        this.key = key?.toString();
        this.dueAt = time && /^\d{13,14}$/.test(time.toString()) ? new Date(Number(time)) : undefined;
        this.attempt = attempt;
        this.#context = context;
    }

    /** @param {api.Fields} fields */
    static of(fields, attempt = 1, {isLastAttempt = false} = {}) {
        const job = new Job('test', '0-1', Object.fromEntries(encode(fields)), async () => attempt);
        job.#context.queueAttempts = isLastAttempt ? attempt : Infinity;
        return job;
    }

    /** @param {api.Fields} fields @param {Partial<api.Death>} details */
    static dead(fields, details = {}) {
        checkOptions(details, 'queue id attempts reason');
        const {queue = 'test', id = '0-1', attempts = 1, reason} = details;
        const job = new Job(queue, id, Object.fromEntries(encode(fields)), async () => 1);
        job.#context.death = {queue, id, attempts, reason};
        return job;
    }

    /** A proxy of a job has no private fields. */
    get [CONTEXT]() {
        return #context in this ? this.#context : undefined;
    }

    async isLastAttempt() {
        const attempt = await this.attempt();
        const {retry, queueAttempts} = this.#context;
        return attempt >= queueAttempts || Boolean(retry?.isExhausted(attempt));
    }

    get death() {
        return this.#context.death;
    }

    get signal() {
        return this.#context.cancellation.takeSignal();
    }

    get cancelReason() {
        return this.#context.cancellation.notice();
    }

    /** @returns {Job[]} */
    get followUps() {
        return this.#context.followUps.jobs.map(
            job => new Job(job.queue, '0-1', Object.fromEntries(job.fields), async () => 1),
        );
    }

    /** @param {string} field */
    text(field) {
        if (!Object.hasOwn(this.fields, field)) {
            throw new RangeError(`${this} has no field '${field}'`);
        }
        return this.fields[field].toString();
    }

    json() {
        try {
            return JSON.parse(this.text('data'));
        } catch (error) {
            noteJsonError(this, error);
            throw error;
        }
    }

    /** @param {string} queue @param {api.Fields} fields @param {{delay?: number}} options */
    followUp(queue, fields, options = {}) {
        if (typeof options !== 'object' || options instanceof Date) {
            throw new TypeError('the options of a follow-up must be an object, such as {delay: 5000}');
        }
        checkOptions(options, 'delay');
        if (this.#context.hasEnded) {
            throw new Error(`the handler of ${this} has ended, so it can't add a follow-up job`);
        }
        const time = options.delay === undefined ? undefined : timeText(options.delay);
        this.#context.followUps.add(required(queue), fields, time);
    }

    get result() {
        return decodeValue(this.#context.result);
    }

    get progress() {
        return decodeValue(this.#context.progress);
    }

    /** @param {unknown} value */
    setResult(value) {
        if (this.#context.hasEnded) {
            throw new Error(`the handler of ${this} has ended, so it can't set a result`);
        }
        this.#context.result = encodeValue('result', value);
    }

    /** @param {unknown} value */
    setProgress(value) {
        this.#context.progress = encodeValue('progress', value);
        this.#context.onProgress?.(this.#context.progress);
    }

    /** @returns {Promise<any>} */
    async lastProgress() {
        const {readLastProgress, progress} = this.#context;
        return decodeProgress(readLastProgress ? await readLastProgress() : progress);
    }

    toString() {
        return `${contextOf(this)?.death ? 'dead ' : ''}job ${this.id} of '${this.queue}'`;
    }
}

/**
 * Returns the start of a type for a message, because a sender can choose any length.
 * @param {string} type
 */
const shownType = type => type.slice(0, 200);

exports.contextOf = contextOf;
exports.decodeProgress = decodeProgress;
exports.HandlerContext = HandlerContext;
exports.Job = Job;
exports.shownType = shownType;
