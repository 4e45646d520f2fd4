// Runs handlers, and closes in order.

'use strict';

/** @import * as api from '../../api.js' */
const {JobsError, kindOf} = require('../errors.js');
const {checkOptions, millis, refuseExtra} = require('../fields.js');
const {asFunction} = require('../job-router.js');
const {callingRun, JobRun} = require('./job-run.js');
const {Ledger} = require('./ledger.js');
const {Policies} = require('./policies.js');
const {Queue} = require('../queues/queue.js');
const {Receiver} = require('./receiver.js');

/**
 * What a client shares with its workers.
 * @typedef {object} ClientParts
 * @property {import('../queues/setup.js').Setup} setup
 * @property {import('../producer/warnings.js').Warnings} warnings
 * @property {import('../middleware.js').MiddlewareChain} middleware
 */

// When the steps of closing end, after the grace period.
const HANDLERS_END_MS = 2000;
const CLOSING_END_MS = 4500;
/** A handler whose `close` has resolved late gets this long to end, and the receiver as long to finish. */
const LAST_STEP_MS = 1250;

const DEFAULT_GRACE_MS = 20_000;

/**
 * Checks the arguments of a client's method `worker`.
 * @param {api.Queue | readonly api.Queue[]} queues
 * @param {api.WorkerOptions} options
 * @param {unknown[]} extra
 */
function checkedQueues(queues, options, extra) {
    if (typeof options !== 'object') {
        throw new TypeError('worker takes options such as {concurrency: 8}; pass the handler to start or run');
    }
    refuseExtra(extra, 'pass the handler to start or run');
    const all = [queues].flat();
    if (!all.length || !all.every(queue => queue instanceof Queue)) {
        throw new TypeError('a worker needs one or more results of queue() or await declare()');
    }
    return all;
}

/** @param {api.WorkerOptions} options */
function withDefaults(options) {
    checkOptions(options, 'concurrency rotate timeLimit failWhenHung gracePeriod onResult');
    const {concurrency = 1, rotate = false, timeLimit = Infinity, failWhenHung = false, onResult} = options;
    const {gracePeriod = DEFAULT_GRACE_MS} = options;
    if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > 10_000 || millis(timeLimit) === 0) {
        throw new RangeError('the concurrency must be a number from 1 to 10,000, and a time limit must be positive');
    }
    if (failWhenHung && timeLimit === Infinity) {
        throw new RangeError('failWhenHung needs a time limit');
    }
    return {concurrency, rotate, timeLimit, failWhenHung, gracePeriod: millis(gracePeriod), onResult};
}

/** @implements {api.Worker} */
class Worker {
    /** @type {PromiseWithResolvers<void>} */
    #end = Promise.withResolvers();
    ended = this.#end.promise;
    /** @type {api.Handler | undefined} */
    #handler;
    /** @type {Error | undefined} */
    #failure;
    #graceEnd = Infinity;
    #isClosedByHandler = false;
    #options;
    #client;
    /** @type {Ledger} */
    #ledger;
    /** @type {Receiver} */
    #receiver;

    /**
     * @param {api.Queue[]} queues
     * @param {api.WorkerOptions} options
     * @param {import('../connection/settings.js').Settings} settings
     * @param {ClientParts} client
     */
    constructor(queues, options, settings, client) {
        this.#client = client;
        this.#options = withDefaults(options);
        this.#ledger = new Ledger(this.#options.concurrency, held => this.#startRun(held), settings.log);
        const policies = new Policies(client.setup, queues);
        this.#receiver = new Receiver(this.#ledger, policies, settings, this.#options, error => this.#fail(error));
    }

    get gracePeriod() {
        return this.#options.gracePeriod;
    }

    get state() {
        if (this.#failure) {
            return 'failed';
        }
        if (this.#ledger.isClosing || !this.#handler) {
            return 'stopped';
        }
        if (this.#ledger.has('hung')) {
            return 'unhealthy';
        }
        return this.problem ? 'waiting' : 'running';
    }

    get problem() {
        return this.#failure?.message ?? this.#receiver.outages.cause ?? this.#receiver.deferredRuns.problem;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async start(handler, ...extra) {
        refuseExtra(extra, 'pass the options to worker');
        if (this.#handler) {
            throw new TypeError('a worker can be started only once');
        }
        this.#handler = this.#client.middleware.wrap(asFunction(handler).bind(this));
        try {
            await this.#receiver.start();
        } catch (error) {
            this.#failure = error;
            throw error;
        }
        return this;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async run(handler, ...extra) {
        const stop = () => this.stop();
        process.on('SIGTERM', stop);
        process.on('SIGINT', stop);
        try {
            await this.start(handler, ...extra);
            await this.ended;
        } finally {
            process.off('SIGTERM', stop);
            process.off('SIGINT', stop);
        }
        const cause = this.#failure;
        if (cause) {
            throw new JobsError(`${this.#receiver.name} has failed: ${cause.message}`, {cause, kind: kindOf(cause)});
        }
    }

    async close() {
        void this.stop();
        const run = callingRun();
        await (run ? run.whileClosing(this.awaitOtherJobs()) : this.ended);
    }

    /** After `stop`, waits until all jobs are reported, except those whose handler is closing. */
    async awaitOtherJobs() {
        this.#isClosedByHandler = true;
        const ledger = this.#ledger;
        const others = () => ledger.select(job => this.#holdsUpClosing(job) && !job.isHandlerClosing);
        const haveEnded = () => this.#receiver.isIdle && others().length === 0;
        await ledger.changed.wait(haveEnded, this.#graceEnd + HANDLERS_END_MS - performance.now());
    }

    stop() {
        if (!this.#ledger.isClosing) {
            this.#ledger.close();
            void this.#drain();
        }
        return this.ended;
    }

    /** @param {import('./held-job.js').HeldJob} held */
    #startRun(held) {
        const handler = /** @type {api.Handler} */ (this.#handler);
        const run = new JobRun(held, this.#receiver, this.#options.onResult, this.#client);
        queueMicrotask(() => run.run(handler));
        return run.context.controller;
    }

    /** @param {Error} error */
    #fail(error) {
        if (!this.#failure) {
            this.#failure = error;
            this.#receiver.log.failure('error', `${this.#receiver.name} has failed`, error);
            void this.stop();
        }
    }

    /** @param {import('./held-job.js').HeldJob} job */
    #holdsUpClosing(job) {
        if (job.state === 'hung' && this.#receiver.watchdog.hasGivenUp) {
            return false;
        }
        return job.isActive || job.state === 'deferred';
    }

    async #drain() {
        const ledger = this.#ledger;
        const {gracePeriod} = this.#options;
        this.#graceEnd = performance.now() + gracePeriod;
        const isIdle = () => ledger.select(job => this.#holdsUpClosing(job)).length === 0;
        await ledger.changed.wait(isIdle, gracePeriod);
        ledger.cancelAll();
        await ledger.changed.wait(isIdle, this.#graceEnd + HANDLERS_END_MS - performance.now());
        await this.#awaitClosingHandlers();
        await this.#receiver.finish(Math.max(this.#graceEnd + CLOSING_END_MS, performance.now() + LAST_STEP_MS));
        this.#end.resolve();
    }

    /** A handler must not lose its job because its `close` has waited for others, perhaps those of another worker. */
    async #awaitClosingHandlers() {
        // Any handler may be waiting for another one's call, as when they share the promise of a shutdown.
        const jobs = this.#ledger.select(job => job.isActive && (this.#isClosedByHandler || !!job.latestClose));
        await Promise.all(jobs.map(job => job.latestClose));
        await this.#ledger.changed.wait(() => jobs.every(job => !job.isActive), LAST_STEP_MS);
    }
}

exports.checkedQueues = checkedQueues;
exports.CLOSING_END_MS = CLOSING_END_MS;
exports.DEFAULT_GRACE_MS = DEFAULT_GRACE_MS;
exports.HANDLERS_END_MS = HANDLERS_END_MS;
exports.withDefaults = withDefaults;
exports.Worker = Worker;
