// What a handler gets.

/** @import * as api from '../api.js' */
import {checkOptions, encode, KEY, required, TIME, timeText} from './fields.js';

/** The part of a run that only the worker sees. */
export class Run {
    /** @type {import('./fields.js').NewJob[]} */
    followUps = [];
    /** @type {'lost' | 'time limit' | 'closing' | undefined} */
    cancellation;
    hasEnded = false;
    isStuck = false;
    started = performance.now();
    controller = new AbortController();

    /** Returns false if there is no handler to cancel. @param {Run['cancellation']} cause */
    cancel(cause) {
        if (this.hasEnded || (this.cancellation && cause !== 'lost')) {
            return false;
        }
        this.cancellation = cause;
        this.controller.abort();
        return true;
    }
}

/** @implements {api.Job} */
export class Job {
    #run;

    /** @param {string} queue @param {string} id @param {Record<string, Buffer>} stored @param {() => Promise<number>} attempt */
    constructor(queue, id, stored, attempt, run = new Run()) {
        const {[TIME]: time, [KEY]: key, ...fields} = stored;
        this.queue = queue;
        this.id = id;
        this.fields = fields;
        this.key = key?.toString();
        this.dueAt = time && /^\d{13,14}$/.test(time.toString()) ? new Date(Number(time)) : undefined;
        this.attempt = attempt;
        this.#run = run;
    }

    /** @param {api.Fields} fields */
    static of(fields, attempt = 1) {
        return new Job('test', '0-1', Object.fromEntries(encode(fields)), async () => attempt);
    }

    get signal() {
        return this.#run.controller.signal;
    }

    /** @returns {Job[]} */
    get followUps() {
        return this.#run.followUps.map(job => new Job(job.queue, '0-1', Object.fromEntries(job.fields), async () => 1));
    }

    /** @param {string} field */
    text(field) {
        if (!Object.hasOwn(this.fields, field)) {
            throw new RangeError(`${this} has no field '${field}'`);
        }
        return this.fields[field].toString();
    }

    json() {
        return JSON.parse(this.text('data'));
    }

    /** @param {string} queue @param {api.Fields} fields @param {{delay?: number}} options */
    followUp(queue, fields, options = {}) {
        checkOptions(options, 'delay');
        if (this.#run.hasEnded) {
            throw new Error(`the handler of ${this} has ended, so it can't add a follow-up job`);
        }
        this.#run.followUps.push({queue: required(queue), fields: encode(fields), time: options.delay === undefined ? undefined : timeText(options.delay)});
    }

    toString() {
        return `job ${this.id} of '${this.queue}'`;
    }
}
