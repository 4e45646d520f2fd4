// Calls the handler for one job, and decides what the worker reports.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Dispatcher} from './dispatcher.js' */
/** @import {Ending} from './outcome.js' */
const {AsyncLocalStorage} = require('node:async_hooks');
const {hasCode, isRetriable} = require('../values/errors.js');
const {addCommand, streamOf} = require('../values/fields.js');
const {HandlerContext, Job} = require('../values/job.js');
const {backOff} = require('../connection/link.js');
const {Completion} = require('./completion.js');
const {ProgressReporter} = require('./progress-reporter.js');
const {failure, underPolicy} = require('./outcome.js');
const {COMPLETE, FAIL} = require('./report.js');

/**
 * What a client shares with its workers.
 * @typedef {object} ClientParts
 * @property {import('../connection/link.js').Link} link
 * @property {import('../setup/setup.js').Setup} setup
 * @property {import('../producer/warnings.js').Warnings} warnings
 * @property {import('../values/middleware.js').MiddlewareChain} middleware
 */

/** @type {AsyncLocalStorage<JobRun>} */
const currentHandler = new AsyncLocalStorage();

/** Returns the run whose handler is calling. A hook of the process counts as the handler that has triggered it. */
function callingRun() {
    const run = currentHandler.getStore();
    return run?.context.hasEnded ? undefined : run;
}

const FATES = {
    done: 'counts as done',
    failed: 'has used an attempt',
    postponed: 'is given back without using an attempt',
    rejected: 'becomes a dead letter',
    lost: "is no longer this worker's",
};

class JobRun {
    /** Names the streams that the follow-ups of a deferred run go to. */
    targets = '';
    #held;
    #receiver;
    #listener;
    #client;
    #isTracked;
    #duration = 0;
    /** Whether a transaction with its follow-ups got no reply. */
    #mayBeStored = false;
    /** @type {Completion | undefined} */
    #completion;

    /**
     * @param {import('./held-job.js').HeldJob} held
     * @param {import('./receiver.js').Receiver} receiver
     * @param {api.WorkerOptions['onResult']} listener
     * @param {ClientParts} client
     * @param {{death: api.Death, stored: Record<string, Buffer>}} [letter] if the job is dead
     */
    constructor(held, receiver, listener, client, letter) {
        this.#held = held;
        this.#receiver = receiver;
        this.#listener = listener;
        this.#client = client;
        this.#isTracked = held.jobId !== undefined && !letter;
        this.context = new HandlerContext(client.middleware);
        this.context.death = letter?.death;
        const {queue, id} = letter?.death ?? held;
        this.job = new Job(queue, held.jobId ?? id, letter?.stored ?? held.fields, () => this.#attempt(), this.context);
        if (this.#isTracked) {
            const progress = new ProgressReporter(held, receiver, this.context);
            this.context.onProgress = text => progress.set(text);
        }
    }

    #attempt() {
        const {link, policies} = this.#receiver;
        return link.retry(() => this.#held.readAttempt(link, policies.group));
    }

    /** @param {Dispatcher} dispatcher @returns {unknown} */
    callHandler(dispatcher) {
        const policy = this.#receiver.policies.of(this.#held.queue);
        return currentHandler.run(this, () => dispatcher.call(this.job, this.context, policy));
    }

    /**
     * Nothing that a handler throws gets past this method.
     * @param {Dispatcher} dispatcher
     */
    async run(dispatcher) {
        /** @type {Ending} */
        let ending = {outcome: 'done', report: COMPLETE};
        try {
            await this.callHandler(dispatcher);
            if (this.context.followUps.usesMiddleware) {
                this.context.hasEnded = true;
                await this.context.followUps.awaitMiddleware();
            }
        } catch (error) {
            ending = this.#failure(error, this.#held.cancellation);
        }
        this.context.hasEnded = true;
        this.#duration = performance.now() - this.#held.startedAt;
        this.#receiver.ledger.leaveHandler(this.#held);
        if (ending.outcome === 'done' && this.#isTracked) {
            this.#completion = new Completion(this.#held, this.context.result);
            ending.report = {...COMPLETE, completion: this.#completion};
        }
        if (ending.outcome === 'done' && this.context.followUps.jobs.length > 0) {
            await this.#finishWithFollowUps();
            this.#receiver.outages.onSuccess(this);
        } else {
            this.end(ending);
        }
    }

    /**
     * Marks the handler as closing while it waits, so that neither it nor another closing handler waits for it.
     * @param {Promise<void>} others
     */
    async whileClosing(others) {
        this.#held.latestClose = others;
        this.#held.pendingCloses++;
        this.#receiver.ledger.changed.notify();
        await others;
        this.#held.pendingCloses--;
    }

    /**
     * Even reading a thrown value can throw.
     * @param {unknown} error
     * @param {import('./held-job.js').Cancellation} [cancellation]
     * @returns {Ending}
     */
    #failure(error, cancellation) {
        try {
            return underPolicy(failure(error, cancellation), this, this.#receiver.log);
        } catch {
            return {outcome: 'failed', report: FAIL, error};
        }
    }

    /** Retries through an outage. If the cluster works, but the follow-ups must wait, it defers the run. */
    async #finishWithFollowUps() {
        for (let failures = 0; ; failures++) {
            try {
                const ending = await this.storeFollowUps();
                this.end(ending);
                return;
            } catch (error) {
                if (error.kind === 'full' || hasCode(error, 'TRYAGAIN')) {
                    this.#defer(error);
                    return;
                }
                this.#receiver.outages.onFailure(this, error);
            }
            await backOff(failures);
        }
    }

    /** @param {Error} refusal */
    #defer(refusal) {
        const {followUps, result = ''} = this.context;
        const streams = new Set(followUps.jobs.map(streamOf));
        this.targets = JSON.stringify([...streams].sort());
        const ownBytes = Object.values(this.#held.fields).reduce((sum, value) => sum + value.length, 0);
        this.#receiver.ledger.defer(this.#held, ownBytes + followUps.bytes + Buffer.byteLength(result));
        this.#receiver.deferredRuns.onRefused(this, refusal);
    }

    /**
     * Sends the transaction once, and rejects only if it should be repeated. With IFOWNER, it does everything or
     * nothing, and a repeat after its commit gets CONFLICT.
     * @returns {Promise<Ending>}
     */
    async storeFollowUps() {
        const receiver = this.#receiver;
        const {jobs} = this.context.followUps;
        const acknowledgment = this.#acknowledgment();
        const additions = jobs.map(job => addCommand(job));
        const {lazyQueues} = this.#client.setup;
        let isSent = false;
        try {
            for (const {queue} of jobs) {
                if (lazyQueues.has(queue)) {
                    await lazyQueues.declare(queue);
                }
            }
            isSent = true;
            await receiver.transactions.transaction([acknowledgment, ...additions]);
        } catch (error) {
            if (receiver.hasEnded) {
                return {outcome: 'lost'};
            }
            if (hasCode(error, 'CONFLICT')) {
                return {outcome: this.#mayBeStored ? 'done' : 'lost'};
            }
            if (isSent && this.#completion?.fallBack(error)) {
                return this.storeFollowUps();
            }
            if (!isRetriable(error)) {
                return this.#failure(error);
            }
            this.#mayBeStored ||= isSent && hasCode(error, 'UNCERTAIN');
            throw error;
        }
        await this.#client.warnings.onAdded(jobs);
        this.#completion?.warnIfDropped(receiver.log);
        return {outcome: 'done'};
    }

    #acknowledgment() {
        const {queue, consumer, id} = this.#held;
        const {group} = this.#receiver.policies;
        const ownerCheck = ['IFOWNER', consumer];
        return this.#completion?.command(group, ownerCheck) ?? ['XACK', queue, group, ...ownerCheck, id];
    }

    /**
     * Calls the listener, and passes the report to the ledger.
     * @param {Ending} ending
     */
    end(ending) {
        void this.#announce(ending);
        this.#receiver.ledger.endRun(this.#held, ending.report);
    }

    /** @param {Ending} ending */
    async #announce({outcome, error}) {
        const {log} = this.#receiver;
        try {
            if (outcome === 'failed' || outcome === 'rejected') {
                log.failure('warn', `${this.#held} has failed`, error);
            }
            if (this.#held.cancellation) {
                log.warn(`the canceled handler of ${this.#held} has ended, and the job ${FATES[outcome]}`);
            }
            if (this.#listener) {
                await this.#listener({job: this.job, outcome, duration: this.#duration, error});
            }
        } catch (thrown) {
            log.failure('warn', `could not process the result of ${this.#held}`, thrown);
        }
    }
}

exports.callingRun = callingRun;
exports.JobRun = JobRun;
