// Chooses a job's handler by its type.

'use strict';

/** @import * as api from '../../api.js' */
const {shareAcrossCopies} = require('../values/copies.js');
const {refuseReturnedGenerator} = require('../values/early-return.js');
const {checkOptionsObject} = require('../values/fields.js');
const {contextOf, shownType} = require('../values/job.js');
const {markUnhandled} = require('../values/unreadable.js');
const {JobType} = require('../values/job-type.js');
const {HandlerOptions} = require('../values/handler-options.js');

/** Gives a worker of any copy of the package the routes of a router. */
const ROUTES = Symbol.for('quorumlog.routes');

/** @param {unknown} handler */
function refuseGenerator(handler) {
    if (Object.prototype.toString.call(handler).endsWith('GeneratorFunction]')) {
        throw new TypeError('a handler must not be a generator, because calling one runs nothing; remove its *');
    }
}

/** @typedef {{handler: api.Handler, options: HandlerOptions}} Route */

/** @param {api.Handler} handler @param {api.HandlerOptions} options @param {string} owner @returns {Route} */
function newRoute(handler, options, owner) {
    checkOptionsObject(options, 'retry timeLimit');
    return {handler, options: new HandlerOptions(options, owner)};
}

class Routes {
    /** @type {Map<string | undefined, Route>} */
    byType = new Map();
    /** @type {Route | undefined} */
    fallback;

    /** @param {api.Job} job */
    find(job) {
        return this.byType.get(job.type) ?? this.fallback;
    }

    all() {
        return [...this.byType.values(), this.fallback].filter(route => route !== undefined);
    }
}

/** @implements {api.JobRouter} */
class JobRouter {
    [ROUTES] = new Routes();

    /**
     * @template T
     * @param {api.JobType<T>} type
     * @param {(payload: T, job: api.Job) => unknown} handler
     * @param {api.HandlerOptions} options
     */
    on(type, handler, options = {}) {
        if (!(type instanceof JobType) || typeof handler !== 'function') {
            throw new TypeError('on needs a JobType and a function');
        }
        refuseGenerator(handler);
        const {byType} = this[ROUTES];
        if (byType.has(type.name)) {
            throw new TypeError(`the job type '${type.name}' already has a handler`);
        }
        const route = newRoute(job => handler(type.payload(job), job), options, `the job type '${type.name}'`);
        byType.set(type.name, route);
        return this;
    }

    /** @param {api.Handler} handler @param {api.HandlerOptions} options */
    otherwise(handler, options = {}) {
        if (typeof handler !== 'function' || this[ROUTES].fallback) {
            throw new TypeError('otherwise needs a function, and can be called only once');
        }
        refuseGenerator(handler);
        this[ROUTES].fallback = newRoute(handler, options, 'the route for all other jobs');
        return this;
    }

    /** @param {api.Job} job */
    handle = async job => {
        const route = this[ROUTES].find(job);
        const context = contextOf(job);
        if (route) {
            const {handler, options} = route;
            context?.onRoute?.(options);
            refuseReturnedGenerator(await handler(job));
        } else if (!context?.death) {
            markUnhandled(job);
            const subject = job.type === undefined ? 'jobs without a type' : `the job type '${shownType(job.type)}'`;
            throw new Error(`this worker has no handler for ${subject}`);
        }
    };
}

/** @param {api.Handler | api.JobRouter} handler */
const routesOf = handler => (handler instanceof JobRouter ? handler[ROUTES] : undefined);

/** @param {api.Handler | api.JobRouter} handler @returns {api.Handler} */
function asFunction(handler, subject = 'a worker') {
    if (handler instanceof JobRouter) {
        return handler.handle;
    }
    if (typeof handler !== 'function') {
        throw new TypeError(`${subject} needs a function as its handler, or a JobRouter`);
    }
    refuseGenerator(handler);
    return handler;
}

shareAcrossCopies(JobRouter, 'JobRouter');

exports.asFunction = asFunction;
exports.JobRouter = JobRouter;
exports.routesOf = routesOf;
