// One call of a handler for a job of the test client.

'use strict';

/** @import * as api from '../../api.js' */
const {StoppedEarly} = require('../values/early-return.js');
const {HandlerContext, Job} = require('../values/job.js');
const {callHandler} = require('../values/running-job.js');
const {failureRecord} = require('../worker/outcome.js');

class RecordedRun {
    #entry;
    #backend;
    #store;

    /**
     * @param {import('./entry.js').Entry} entry
     * @param {import('./recording-backend.js').RecordingBackend} backend
     * @param {import('../values/middleware.js').MiddlewareChain} middleware
     * @param {{attempt?: number, worker?: string, death?: api.Death}} details
     */
    constructor(entry, backend, middleware, {attempt = 1, worker = 'test', death} = {}) {
        this.#entry = entry;
        this.#backend = backend;
        this.#store = backend.store(entry.queue);
        this.context = new HandlerContext(middleware);
        this.context.death = death;
        this.context.readLastProgress = async () => entry.lastProgress;
        const id = entry.jobId ?? death?.id ?? entry.id;
        this.job = new Job(entry.queue, id, entry.stored, async () => attempt, this.context);
        if (!death) {
            this.#store.start(entry, this.context, attempt, worker);
        }
    }

    /** It is false if the job has ended, or was canceled during its run. */
    get isRunning() {
        return this.#entry.state === 'running';
    }

    /**
     * Stores the follow-ups and ends the job, unless the handler fails. Returns false if the job was canceled meanwhile.
     * @param {api.Handler} handler
     */
    async call(handler) {
        const {context} = this;
        try {
            // After a direct call, a store that the handler enters would apply to the test and to the next job.
            await Promise.resolve(this.job).then(job => callHandler(handler, job));
        } catch (error) {
            // The handler has not thrown this error, and its job has already ended.
            if (!(error instanceof StoppedEarly) || this.isRunning) {
                throw error;
            }
        } finally {
            context.hasEnded = true;
        }
        await context.followUps.awaitMiddleware();
        if (this.isRunning || context.death) {
            context.followUps.jobs.forEach(followUp => this.#backend.record(followUp));
        }
        if (!this.isRunning) {
            return false;
        }
        this.#store.end(this.#entry, 'done');
        return true;
    }

    /** @param {unknown} error @param {string} [reason] */
    recordFailure(error, reason) {
        if (this.isRunning) {
            const {stack, attempts} = failureRecord(error, this, Infinity);
            this.#entry.maxAttempts = attempts;
            this.#store.history.add(this.#entry, {ended: this.#backend.now(), error: reason, stack});
        }
    }

    /**
     * The job is retrying until its next run. A postponed run does not count as an attempt.
     * @param {{kind: string, reason?: string}} report
     * @param {number} delay
     */
    awaitRetry({kind, reason}, delay) {
        if (this.isRunning) {
            const attempts = Number(this.#entry.attempts) - (kind === 'release' ? 1 : 0);
            this.#store.awaitRetry(this.#entry, {attempts, error: reason, retryAt: this.#backend.now() + delay});
        }
    }

    /** Ends the job after its run, if a replacement has passed over it. Returns whether it has. */
    cancelIfSuperseded() {
        const cancels = this.isRunning && this.#entry.isSuperseded === true;
        if (cancels) {
            this.#store.end(this.#entry, 'canceled');
        }
        return cancels;
    }

    /** @param {string} [reason] */
    die(reason) {
        if (this.isRunning) {
            this.#store.end(this.#entry, 'dead', reason);
        }
    }
}

exports.RecordedRun = RecordedRun;
