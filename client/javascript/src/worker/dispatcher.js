// Chooses an attempt's retry policy and time limit, and then calls the middleware and the handler.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {HandlerOptions} from '../values/handler-options.js' */
/** @import {HandlerContext} from '../values/job.js' */
/** @import {Policy} from '../setup/setup.js' */
const {callHandler} = require('../values/running-job.js');
const {markUnhandled} = require('../values/unreadable.js');
const {asFunction, routesOf} = require('./job-router.js');

class Dispatcher {
    #handler;
    #routes;
    #defaults;
    #log;
    #warnings = new Set();

    /**
     * @param {api.Handler | api.JobRouter} handler
     * @param {HandlerOptions} defaults the worker's
     * @param {(handler: api.Handler) => api.Handler} wrap adds the middleware
     * @param {import('../values/log.js').Log} log
     */
    constructor(handler, defaults, wrap, log) {
        this.#handler = wrap(asFunction(handler));
        this.#routes = routesOf(handler);
        this.#defaults = defaults;
        this.#log = log;
    }

    #allOptions() {
        const routes = this.#routes?.all() ?? [];
        return [this.#defaults, ...routes.map(route => route.options)];
    }

    requireTimeLimit() {
        if (!this.#allOptions().some(options => options.hasTimeLimit)) {
            throw new RangeError('failWhenHung needs a time limit, on the worker or on a route');
        }
    }

    /** @param {api.Job} job */
    hasHandlerFor(job) {
        return !this.#routes || this.#routes.find(job) !== undefined;
    }

    /** Returns the most that a constant policy names, or 0. */
    mostAttempts() {
        return Math.max(...this.#allOptions().map(({retry}) => retry.constant?.attempts ?? 0));
    }

    /**
     * Warns of the constant policies with more attempts than the queue allows.
     * @param {Policy} policy
     */
    checkAttempts(policy) {
        for (const {retry, owner} of this.#allOptions()) {
            this.#checkCeiling(policy, owner, retry.constant?.attempts);
        }
    }

    /** @param {Policy} policy @param {string} owner */
    #checkCeiling({queue, group, attempts, deadLetters}, owner, wanted = 0) {
        if (wanted <= attempts || this.#warnings.has(`${owner} ${queue}`)) {
            return;
        }
        this.#warnings.add(`${owner} ${queue}`);
        const command = `queue create ${queue} --group ${group} --attempts ${wanted}`;
        const remedy = `declare it with attempts ${wanted} and the option update, or run: ${command}`;
        const limit = deadLetters
            ? `the queue '${queue}' allows only ${attempts}; ${remedy}`
            : `onDead is called at most ${attempts} times`;
        this.#log.warn(`the retry policy of ${owner} has ${wanted} attempts, but ${limit}`);
    }

    /** @param {api.Job} job @param {HandlerContext} context @param {Policy} policy */
    call(job, context, policy) {
        let chosen = this.#routes?.find(job)?.options;
        context.queueAttempts = policy.attempts;
        // A router inside another handler shows its route only when the job reaches it.
        context.onRoute = options => {
            if (options !== chosen) {
                chosen = options;
                this.#choose(job, context, policy, [options]);
            }
        };
        this.#choose(job, context, policy, chosen ? [chosen, this.#defaults] : [this.#defaults]);
        return callHandler(this.#handler, job);
    }

    /**
     * Takes each option from the first source that has it.
     * @param {api.Job} job
     * @param {HandlerContext} context
     * @param {Policy} policy
     * @param {HandlerOptions[]} sources
     */
    #choose(job, context, policy, sources) {
        let retry;
        let timeLimit;
        for (const source of sources) {
            try {
                timeLimit ??= source.timeLimit.of(job);
                if (!retry) {
                    retry = source.retry.of(job);
                    this.#checkCeiling(policy, source.owner, retry?.attempts);
                }
            } catch (cause) {
                markUnhandled(job);
                throw new Error(`could not get the retry policy or the time limit of ${source.owner}`, {cause});
            }
        }
        context.retry = retry ?? context.retry;
        context.timeLimit = timeLimit ?? context.timeLimit;
    }
}

exports.Dispatcher = Dispatcher;
