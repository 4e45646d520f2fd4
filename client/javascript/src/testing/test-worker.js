// A worker of the test client. It runs jobs only when a test asks, and skips the delays between their attempts.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Entry} from './entry.js' */
/** @import {Ending} from '../worker/outcome.js' */
const {refuseExtra} = require('../values/fields.js');
const {contextOf} = require('../values/job.js');
const {RecordedRun} = require('./recorded-run.js');
const {MAX_CALLS} = require('../worker/dead-letter-groups.js');
const {Dispatcher} = require('../worker/dispatcher.js');
const {failure, underPolicy} = require('../worker/outcome.js');
const {timeoutOf} = require('../worker/policies.js');
const {forDeadJobs, withDefaults} = require('../worker/worker-options.js');

const MAX_RUNS = 10_000;

/** @implements {api.Worker} */
class TestWorker {
    /** @type {api.Worker['state']} */
    state = 'stopped';
    problem = undefined;
    /** It gets one when it starts. */
    name = '';
    /** @type {PromiseWithResolvers<void>} */
    #end = Promise.withResolvers();
    /** @type {Dispatcher | undefined} */
    #dispatcher;
    #deadJobDispatcher;
    #options;
    #backend;
    #middleware;
    #log;

    /**
     * @param {string[]} queues
     * @param {api.WorkerOptions} options
     * @param {import('./recording-backend.js').RecordingBackend} backend
     * @param {import('../values/middleware.js').MiddlewareChain} middleware
     * @param {import('../values/log.js').Log} log
     */
    constructor(queues, options, backend, middleware, log) {
        this.queues = queues;
        this.#options = withDefaults(options);
        this.#backend = backend;
        this.#middleware = middleware;
        this.#log = log;
        const {onDead} = this.#options;
        if (onDead) {
            const {handlerOptions} = withDefaults(forDeadJobs(this.#options));
            this.#deadJobDispatcher = new Dispatcher(onDead, handlerOptions, inner => middleware.wrap(inner), log);
        }
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async start(handler, ...extra) {
        refuseExtra(extra, 'pass the options to worker');
        /** @param {api.Handler} inner */
        const wrap = inner => this.#middleware.wrap(job => this.#callHandler(inner, job));
        const dispatcher = new Dispatcher(handler, this.#options.handlerOptions, wrap, this.#log);
        if (this.#options.failWhenHung) {
            dispatcher.requireTimeLimit();
        }
        for (const queue of this.queues) {
            this.#backend.allowAttempts(queue, dispatcher.mostAttempts());
            dispatcher.checkAttempts(this.#backend.policy(queue));
        }
        this.#dispatcher = dispatcher;
        this.name ||= this.#backend.nameWorker(this);
        this.state = 'running';
        return this;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async run(handler, ...extra) {
        await this.start(handler, ...extra);
        await this.#end.promise;
    }

    async close() {
        this.state = 'stopped';
        this.#end.resolve();
    }

    /** @param {Entry} entry @param {api.RecordedAttempt[]} attempts to which it adds this job's */
    async runToEnd(entry, attempts) {
        entry.isCounted = true;
        let number = 1;
        for (let runs = 0; runs < MAX_RUNS; runs++) {
            const attempt = await this.#runAttempt(entry, number);
            attempts.push(attempt);
            if (attempt.delay === undefined || entry.state !== 'retrying') {
                return;
            }
            if (attempt.outcome === 'failed') {
                number++;
            }
        }
        throw new Error(`a job of '${entry.queue}' has run ${MAX_RUNS} times; check whether it is always postponed`);
    }

    /** @param {Entry} entry @param {number} attempt @returns {Promise<api.RecordedAttempt>} */
    async #runAttempt(entry, attempt) {
        const {queue, id} = entry;
        const policy = this.#backend.policy(queue);
        const run = new RecordedRun(entry, this.#backend, this.#middleware, {attempt, worker: this.name});
        const {job, context} = run;
        const startedAt = performance.now();
        const {outcome, error, report: undecided} = await this.#endingOf(run);
        const sent = undecided?.forAttempt?.(attempt, 0) ?? undecided;
        if (sent && sent.kind !== 'release') {
            run.recordFailure(error, sent.reason);
        }
        const report = run.cancelIfSuperseded() ? undefined : sent;
        const dies = report?.kind === 'reject' || (report?.kind === 'fail' && attempt >= policy.attempts);
        let delay;
        if (dies) {
            run.die(report.reason);
        } else if (report) {
            delay = report.delayMs ?? timeoutOf(policy, attempt);
            run.awaitRetry(report, delay);
        }
        await this.#options.onResult?.({job, outcome, duration: performance.now() - startedAt, error});
        if (dies) {
            await this.#callOnDead(entry, {queue, id, attempts: attempt, reason: report.reason});
            this.#backend.store(queue).trimDead();
        }
        const timeLimit = context.timeLimit === Infinity ? undefined : context.timeLimit;
        return {job, attempt, outcome, error, delay, timeLimit};
    }

    /** @param {RecordedRun} run @returns {Promise<Ending>} */
    async #endingOf(run) {
        try {
            const policy = this.#backend.policy(run.job.queue);
            const isDone = await run.call(job => this.#dispatcher?.call(job, run.context, policy));
            return {outcome: isDone ? 'done' : 'lost'};
        } catch (error) {
            return underPolicy(
                failure(error, run.isRunning ? run.context.cancellation.reason : 'lost'),
                run,
                this.#log,
            );
        }
    }

    /**
     * A planned timeout follows the call, because a handler that listens to its signal would miss an earlier one.
     * @param {api.Handler} handler
     * @param {api.Job} job
     */
    #callHandler(handler, job) {
        try {
            return handler.call(this, job);
        } finally {
            if (this.#backend.plannedTimeouts > 0) {
                this.#backend.plannedTimeouts--;
                contextOf(job)?.cancellation.request('time-limit');
            }
        }
    }

    /** @param {Entry} entry @param {api.Death} death */
    async #callOnDead(entry, death) {
        const dispatcher = this.#deadJobDispatcher;
        const run = new RecordedRun(entry, this.#backend, this.#middleware, {death});
        if (dispatcher?.hasHandlerFor(run.job)) {
            const policy = {...this.#backend.policy(entry.queue), attempts: MAX_CALLS, deadLetters: undefined};
            await run.call(job => dispatcher.call(job, run.context, policy));
        }
    }
}

exports.TestWorker = TestWorker;
