// Chooses a job's handler by its type.

'use strict';

/** @import * as api from '../api.js' */
const {shareAcrossCopies} = require('./copies.js');
const {markUnhandled} = require('./job.js');
const {JobType} = require('./job-type.js');

/** @param {unknown} handler */
function refuseGenerator(handler) {
    if (Object.prototype.toString.call(handler).endsWith('GeneratorFunction]')) {
        throw new TypeError('a handler must not be a generator, because calling one runs nothing; remove its *');
    }
}

/** @implements {api.JobRouter} */
class JobRouter {
    /** @type {Map<string | undefined, api.Handler>} */
    #byType = new Map();
    /** @type {api.Handler | undefined} */
    #fallback;

    /** @template T @param {api.JobType<T>} type @param {(payload: T, job: api.Job) => unknown} handler */
    on(type, handler) {
        if (!(type instanceof JobType) || typeof handler !== 'function') {
            throw new TypeError('on needs a JobType and a function');
        }
        refuseGenerator(handler);
        if (this.#byType.has(type.name)) {
            throw new TypeError(`the job type '${type.name}' already has a handler`);
        }
        this.#byType.set(type.name, job => handler(type.payload(job), job));
        return this;
    }

    /** @param {api.Handler} handler */
    otherwise(handler) {
        if (typeof handler !== 'function' || this.#fallback) {
            throw new TypeError('otherwise needs a function, and can be called only once');
        }
        refuseGenerator(handler);
        this.#fallback = handler;
        return this;
    }

    /** @param {api.Job} job */
    handle = async job => {
        const handler = this.#byType.get(job.type) ?? this.#fallback;
        if (!handler) {
            markUnhandled(job);
            const subject = job.type === undefined ? 'jobs without a type' : `the job type '${job.type}'`;
            throw new Error(`this worker has no handler for ${subject}`);
        }
        await handler(job);
    };
}

/** @param {api.Handler | api.JobRouter} handler @returns {api.Handler} */
function asFunction(handler) {
    if (handler instanceof JobRouter) {
        return handler.handle;
    }
    if (typeof handler !== 'function') {
        throw new TypeError('a worker needs a function as its handler, or a JobRouter');
    }
    refuseGenerator(handler);
    return handler;
}

shareAcrossCopies(JobRouter, 'JobRouter');

exports.asFunction = asFunction;
exports.JobRouter = JobRouter;
