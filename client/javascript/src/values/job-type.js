// Converts a typed payload to a job's fields, and back.

'use strict';

/** @import * as api from '../../api.js' */
const {shareAcrossCopies} = require('./copies.js');
const {checkOptions, required, TYPE} = require('./fields.js');
const {markUnhandled} = require('./unreadable.js');
const {kindOf, toJson} = require('./json.js');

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
