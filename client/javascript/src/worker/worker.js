// Runs handlers, and closes in order.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {ClientParts} from './job-run.js' */
const {AsyncLocalStorage} = require('node:async_hooks');
const {JobsError, kindOf} = require('../values/errors.js');
const {DEAD_SUFFIX, refuseExtra} = require('../values/fields.js');
const {unless} = require('../setup/setup.js');
const {DeadJobRun} = require('./dead-job-run.js');
const {DeadLetterGroups} = require('./dead-letter-groups.js');
const {Dispatcher} = require('./dispatcher.js');
const {callingRun, JobRun} = require('./job-run.js');
const {Ledger} = require('./ledger.js');
const {Policies} = require('./policies.js');
const {Receiver} = require('./receiver.js');
const {forDeadJobs, withDefaults} = require('./worker-options.js');

// When the steps of closing end, after the grace period.
const HANDLERS_END_MS = 2000;
const CLOSING_END_MS = 4500;
/** A handler whose `close` has resolved late gets this long to end, and the receiver as long to finish. */
const LAST_STEP_MS = 1250;

/** @implements {api.Worker} */
class Worker {
    /** @type {PromiseWithResolvers<void>} */
    #end = Promise.withResolvers();
    ended = this.#end.promise;
    /** @type {Dispatcher | undefined} */
    #dispatcher;
    /** The second worker, which calls onDead. @type {Worker | undefined} */
    #deadJobWorker;
    #deadLetterGroups;
    /** @type {Error | undefined} */
    #failure;
    #graceEnd = Infinity;
    #isClosedByHandler = false;
    /** Whether `run` has started it, after which a process usually exits. */
    #isRun = false;
    /** The context of `start`. A job must not inherit that of the run that has freed its slot. */
    #inContext = AsyncLocalStorage.snapshot();
    #options;
    #client;
    /** @type {Ledger} */
    #ledger;
    /** @type {Receiver} */
    #receiver;

    /**
     * @param {{name: string, group?: string}[]} queues
     * @param {api.WorkerOptions} options
     * @param {ClientParts & {stopWorkers: () => Promise<unknown>}} client
     * @param {DeadLetterGroups} [deadLetterGroups] if it is the worker that calls onDead, which no refusal ends
     */
    constructor(queues, options, client, deadLetterGroups) {
        const {settings} = client.link;
        this.#deadLetterGroups = deadLetterGroups;
        this.#client = client;
        this.#options = withDefaults(options);
        this.#ledger = new Ledger(this.#options.concurrency, held => this.#startRun(held), settings.log);
        const policies = new Policies(deadLetterGroups ?? client.setup, queues, all => this.#beforeFirstRead(all));
        this.#receiver = new Receiver(this.#ledger, policies, settings, this.#options, error => this.#fail(error));
    }

    get gracePeriod() {
        return this.#options.gracePeriod;
    }

    /** @returns {api.Worker['state']} */
    get state() {
        if (this.#failure) {
            return 'failed';
        }
        if (this.#ledger.isClosing || !this.#dispatcher) {
            return 'stopped';
        }
        if (this.#ledger.has('hung') || this.#deadJobWorker?.state === 'unhealthy') {
            return 'unhealthy';
        }
        return this.problem ? 'waiting' : 'running';
    }

    /** @returns {string | undefined} */
    get problem() {
        const {outages, deferredRuns} = this.#receiver;
        return this.#failure?.message ?? outages.cause ?? deferredRuns.problem ?? this.#deadJobWorker?.problem;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async start(handler, ...extra) {
        refuseExtra(extra, 'pass the options to worker');
        if (this.#dispatcher) {
            throw new TypeError('a worker can be started only once');
        }
        this.#setHandler(handler, this);
        try {
            await this.#receiver.start();
        } catch (error) {
            this.#failure = error;
            throw error;
        }
        return this;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {Worker} owner which the handler gets as `this` */
    #setHandler(handler, owner) {
        /** @param {api.Handler} inner */
        const wrap = inner => this.#client.middleware.wrap(inner.bind(owner));
        const dispatcher = new Dispatcher(handler, this.#options.handlerOptions, wrap, this.#receiver.log);
        if (this.#options.failWhenHung) {
            dispatcher.requireTimeLimit();
        }
        this.#dispatcher = dispatcher;
        this.#inContext = AsyncLocalStorage.snapshot();
    }

    /**
     * The attempts are raised only here, so that an operator can lower them afterward.
     * @param {import('../setup/setup.js').Policy[]} stored
     */
    async #beforeFirstRead(stored) {
        const dispatcher = /** @type {Dispatcher} */ (this.#dispatcher);
        const attempts = this.#deadLetterGroups ? 0 : dispatcher.mostAttempts();
        const policies = await Promise.all(stored.map(policy => this.#client.setup.allowAttempts(policy, attempts)));
        policies.forEach(policy => dispatcher.checkAttempts(policy));
        if (this.#options.onDead) {
            await this.#startDeadJobWorker(this.#options.onDead, policies[0].group);
        }
        return policies;
    }

    /** @param {api.Handler | api.JobRouter} onDead @param {string} group */
    async #startDeadJobWorker(onDead, group) {
        const groups = new DeadLetterGroups(this.#client.link, group);
        const streams = this.#receiver.policies.queues.map(queue => ({name: queue + DEAD_SUFFIX}));
        // If the cluster is too full for a new group, only running jobs can empty it.
        await Promise.all(streams.map(({name}) => unless('full', groups.policy(name))));
        if (!this.#ledger.isClosing) {
            this.#deadJobWorker = new Worker(streams, forDeadJobs(this.#options), this.#client, groups);
            this.#deadJobWorker.#isRun = this.#isRun;
            this.#deadJobWorker.#setHandler(onDead, this);
            this.#deadJobWorker.#receiver.startLoops();
        }
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async run(handler, ...extra) {
        const stop = () => this.stop();
        this.#isRun = true;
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
            throw this.#errorOf(cause);
        }
    }

    /** @param {Error} cause */
    #errorOf(cause) {
        return new JobsError(`${this.#receiver.name} has failed: ${cause.message}`, {cause, kind: kindOf(cause)});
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
        const own = ledger.changed.wait(haveEnded, this.#graceEnd + HANDLERS_END_MS - performance.now());
        await Promise.all([own, this.#deadJobWorker?.awaitOtherJobs()]);
    }

    stop() {
        if (!this.#ledger.isClosing) {
            this.#ledger.close();
            void this.#deadJobWorker?.stop();
            void this.#drain();
        }
        return this.ended;
    }

    /** @param {import('./held-job.js').HeldJob} held */
    #startRun(held) {
        const dispatcher = /** @type {Dispatcher} */ (this.#dispatcher);
        const run = this.#deadLetterGroups
            ? new DeadJobRun(held, this.#receiver, this.#client, this.#deadLetterGroups.jobGroup)
            : new JobRun(held, this.#receiver, this.#options.onResult, this.#client);
        this.#inContext(() => queueMicrotask(() => run.run(dispatcher)));
        return run;
    }

    /** @param {Error} error */
    #fail(error) {
        if (!this.#failure) {
            this.#failure = error;
            this.#receiver.log.failure('error', `${this.#receiver.name} has failed`, error);
            const isUnobserved = !this.#isRun && !this.#ledger.isClosing;
            void this.stop();
            if (isUnobserved) {
                void this.#endProcess(error);
            }
        }
    }

    /**
     * No caller waits for a worker from `start`, so its error is uncaught, as that of a server without a listener is.
     * The other workers finish first, or their jobs would count as crashed.
     * @param {Error} cause
     */
    async #endProcess(cause) {
        await Promise.all([this.ended, this.#client.stopWorkers()]);
        process.exitCode = 1;
        process.nextTick(() => {
            throw this.#errorOf(cause);
        });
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
        if (this.#isRun || this.#receiver.watchdog.hasGivenUp) {
            // The process is about to exit, and these jobs would then count as crashed.
            ledger.hungTooLong(() => 0).forEach(job => job.run?.failAsHung());
        }
        const deadline = Math.max(this.#graceEnd + CLOSING_END_MS, performance.now() + LAST_STEP_MS);
        await this.#receiver.finish(deadline, this.#client.lateReceivers);
        await this.#deadJobWorker?.ended;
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

exports.CLOSING_END_MS = CLOSING_END_MS;
exports.HANDLERS_END_MS = HANDLERS_END_MS;
exports.Worker = Worker;
