// Converts a typed payload to a job's fields, and back.

'use strict';

/** @import * as api from '../api.js' */
const {shareAcrossCopies} = require('./copies.js');
const {checkOptions, required, TYPE} = require('./fields.js');
const {markUnhandled} = require('./job.js');

const JSON_KINDS = ['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined'];

/**
 * Returns a name such as Map, also for a value from outside Jest's sandbox.
 * @param {unknown} value
 */
const kindOf = value => Object.prototype.toString.call(value).slice('[object '.length, -1);

/**
 * Refuses the values that a handler would silently get as something else.
 * @param {unknown} payload
 * @param {boolean} hasParser
 */
function toJson(payload, hasParser) {
    return JSON.stringify(payload ?? null, function (key, value) {
        const place = key ? `'${key}'` : 'it';
        if (typeof this[key]?.toJSON === 'function' && kindOf(this[key]) !== kindOf(value) && !hasParser) {
            const remedy = 'convert it, or give the type a parse function that restores it';
            throw new TypeError(`${place} is a ${this[key].constructor.name}, which JSON changes; ${remedy}`);
        }
        if (typeof value === 'number' && !Number.isFinite(value)) {
            throw new TypeError(`${place} is ${value}, which JSON can't hold`);
        }
        if (!JSON_KINDS.includes(kindOf(value))) {
            throw new TypeError(`${place} has the type ${kindOf(value)}, which JSON can't hold`);
        }
        return value;
    });
}

/**
 * @template T
 * @implements {api.JobType<T>}
 */
class JobType {
    #fields;
    #parse;

    /** @param {string} name @param {api.JobTypeOptions<T>} options */
    constructor(name, options = {}) {
        checkOptions(options, 'fields parse');
        if (typeof options !== 'object' || Object.values(options).some(each => each && typeof each !== 'function')) {
            throw new TypeError(`the options of the job type '${name}' must be functions, as in {parse: schema.parse}`);
        }
        this.name = required(name);
        this.#fields = options.fields;
        this.#parse = options.parse;
    }

    /** @param {T} payload */
    job(payload) {
        const data = this.#encode(payload);
        const extra = this.#fields ? this.#fields(payload) : {};
        if (kindOf(extra) !== 'Object' || TYPE in extra || 'data' in extra) {
            throw new TypeError(`the fields of the job type '${this.name}' must be an object without ${TYPE} and data`);
        }
        return {[TYPE]: this.name, data, ...extra};
    }

    /** @param {T} payload */
    #encode(payload) {
        try {
            const data = toJson(payload, this.#parse !== undefined);
            this.#parse?.(JSON.parse(data));
            return data;
        } catch (cause) {
            throw new TypeError(`the payload does not fit the job type '${this.name}': ${cause.message}`, {cause});
        }
    }

    /** @param {api.Job} job @returns {T} */
    payload(job) {
        if (job.type !== undefined && job.type !== this.name) {
            markUnhandled(job);
            throw new TypeError(`${job} has the type '${job.type}', and not '${this.name}'`);
        }
        try {
            return this.#parse ? this.#parse(job.json()) : job.json();
        } catch (cause) {
            markUnhandled(job);
            throw new TypeError(`the payload of ${job} does not fit the job type '${this.name}'`, {cause});
        }
    }
}

shareAcrossCopies(JobType, 'JobType');

exports.JobType = JobType;
