// Calls the handler for one job, and decides what the worker reports.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Dispatcher} from './dispatcher.js' */
/** @import {Ending} from './outcome.js' */
const {LONGEST_TIMER_MS} = require('../values/condition.js');
const {hasCode, isRetriable} = require('../values/errors.js');
const {addCommand, streamOf} = require('../values/fields.js');
const {contextOf, HandlerContext, Job} = require('../values/job.js');
const {runningJob} = require('../values/running-job.js');
const {backOff} = require('../connection/link.js');
const {Setup, unless} = require('../setup/setup.js');
const {lookUp} = require('../tracked/cluster-store.js');
const {Announcement} = require('./announcement.js');
const {Completion} = require('./completion.js');
const {ProgressReporter} = require('./progress-reporter.js');
const {failure, failureRecord, hang, underPolicy} = require('./outcome.js');
const {REPORT_AT_EXIT_MS} = require('./receiver.js');
const {COMPLETE, FAIL} = require('./report.js');

/**
 * What a client shares with its workers.
 * @typedef {object} ClientParts
 * @property {import('../connection/link.js').Link} link
 * @property {import('../setup/setup.js').Setup} setup
 * @property {import('../producer/warnings.js').Warnings} warnings
 * @property {import('../values/middleware.js').MiddlewareChain} middleware
 * @property {Set<import('./receiver.js').Receiver>} lateReceivers those that serve handlers after closing
 */

/** Returns the run whose handler is calling. A hook of the process counts as the handler that has triggered it. */
function callingRun() {
    const job = runningJob();
    const run = job && contextOf(job)?.run;
    return run instanceof JobRun ? run : undefined;
}

/**
 * Keeps the process alive for a limited time, which a worker that has closed does not do.
 * @template T
 * @param {Promise<T>} promise
 * @param {number} mostMs
 */
async function keepingAlive(promise, mostMs) {
    const timer = setTimeout(() => {}, Math.min(mostMs, LONGEST_TIMER_MS));
    try {
        return await promise;
    } finally {
        clearTimeout(timer);
    }
}

class JobRun {
    /** Names the streams that the follow-ups of a deferred run go to. */
    targets = '';
    #held;
    #receiver;
    #listener;
    #client;
    #isTracked;
    #duration = 0;
    /** Whether a transaction with its follow-ups is in flight, or was not refused. */
    #mayBeStored = false;
    /** Whether closing has announced the outcome while the follow-ups were unconfirmed. */
    #isAnnounced = false;
    /** @type {Completion | undefined} */
    #completion;
    /** @type {ProgressReporter | undefined} */
    #progress;
    /** Whether the handler has failed or postponed the job, so that no follow-ups are stored. */
    #hasThrown = false;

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
        this.context.run = this;
        this.context.death = letter?.death;
        const {queue, id} = letter?.death ?? held;
        this.job = new Job(queue, held.jobId ?? id, letter?.stored ?? held.fields, () => this.#attempt(), this.context);
        if (this.#isTracked) {
            const progress = new ProgressReporter(held, receiver, this.context);
            this.context.onProgress = text => progress.set(text);
            this.#progress = progress;
        }
        this.context.readLastProgress = () => this.#lastProgress();
    }

    async #lastProgress() {
        const {jobId} = this.#held;
        if (jobId === undefined) {
            return undefined;
        }
        // The record has the job's fields, which must not hold up the reports.
        const {progressLink} = this.#receiver;
        const read = async () => {
            // In a queue without tracking, a copy of a tracked job's message is plain.
            const records = await unless('missing', lookUp(progressLink, this.job.queue, [jobId], true));
            return records?.[0].lastProgress;
        };
        return keepingAlive(progressLink.retry(read), Infinity);
    }

    #attempt() {
        const {link, policies} = this.#receiver;
        const attempt = link.retry(() => this.#held.readAttempt(link, policies.group));
        return keepingAlive(attempt, Infinity);
    }

    /** @param {Dispatcher} dispatcher @returns {unknown} */
    callHandler(dispatcher) {
        const policy = this.#receiver.policies.of(this.#held.queue);
        return dispatcher.call(this.job, this.context, policy);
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
            this.#hasThrown = true;
            ending = this.#failure(error, this.#held.cancellation);
        }
        this.context.hasEnded = true;
        this.#duration = performance.now() - this.#held.startedAt;
        this.#receiver.ledger.leaveHandler(this.#held);
        const finished = this.#finish(ending);
        await (this.#receiver.ledger.isClosing ? keepingAlive(finished, REPORT_AT_EXIT_MS) : finished);
    }

    /** @param {Ending} ending */
    async #finish(ending) {
        if (this.#hasThrown && ending.report && this.#progress?.isInFlight) {
            await this.#progress.awaitRequest();
        }
        if (ending.outcome === 'done' && this.#isTracked) {
            this.#completion = new Completion(this.#held, this.context.result);
            ending.report = {...COMPLETE, completion: this.#completion};
        }
        if (ending.outcome === 'done' && this.context.followUps.jobs.length > 0) {
            await this.#finishWithFollowUps();
        } else {
            await this.end(ending);
        }
    }

    /** Fails the job's delivery while the handler hangs. Only the run's first failure is announced. */
    failAsHung() {
        const held = this.#held;
        const {ledger, log} = this.#receiver;
        const ending = this.#withDetails(this.decide(underPolicy(hang(), this, log)));
        const report = ending.report ?? FAIL;
        if (held.isOverdue) {
            log.warn(`${this.job} was delivered again, and fails because its earlier handler has not stopped`);
            ledger.failAsHung(held, report);
            return;
        }
        this.#duration = performance.now() - held.startedAt;
        const announcement = this.#announcement(ending, this.#listener, false);
        ledger.failAsHung(held, report, announcement.confirmation);
        void announcement.makeWhenAnswered();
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
     * @param {api.CancelReason} [cancellation]
     * @returns {Ending}
     */
    #failure(error, cancellation) {
        if (this.#held.isOverdue) {
            return {outcome: 'lost', error};
        }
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
                this.#receiver.outages.onSuccess(this);
                await this.end(ending);
                return;
            } catch (error) {
                if (error.kind === 'full' || hasCode(error, 'TRYAGAIN')) {
                    this.#receiver.outages.onSuccess(this);
                    this.#defer(error);
                    return;
                }
                this.#receiver.outages.onFailure(this, error);
            }
            await backOff(failures, {ref: false});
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
        const mayBeStoredEarlier = this.#mayBeStored;
        let isSent = false;
        try {
            for (const {queue} of jobs) {
                if (lazyQueues.has(queue)) {
                    await lazyQueues.declare(queue, this.#declarer());
                }
            }
            isSent = true;
            this.#mayBeStored = true;
            await receiver.transactions.transaction([acknowledgment, ...additions]);
        } catch (error) {
            this.#mayBeStored = mayBeStoredEarlier || (isSent && hasCode(error, 'UNCERTAIN'));
            if (receiver.hasEnded || hasCode(error, 'CONFLICT')) {
                return this.#mayBeStored ? {outcome: 'done', isUnconfirmed: true} : {outcome: 'lost'};
            }
            if (isSent && this.#completion?.fallBack(error)) {
                return this.storeFollowUps();
            }
            if (!isRetriable(error)) {
                return this.#failure(error);
            }
            throw error;
        }
        await this.#client.warnings.onAdded(jobs);
        this.#completion?.warnIfDropped(receiver.log);
        return {outcome: 'done'};
    }

    /** Once the worker closes, the client's own link may be closed too. */
    #declarer() {
        const {ledger, transactions} = this.#receiver;
        const setup = ledger.isClosing ? new Setup(transactions) : this.#client.setup;
        return setup.declare.bind(setup);
    }

    #acknowledgment() {
        const {queue, consumer, id} = this.#held;
        const {group} = this.#receiver.policies;
        const ownerCheck = ['IFOWNER', consumer];
        return this.#completion?.command(group, ownerCheck) ?? ['XACK', queue, group, ...ownerCheck, id];
    }

    /**
     * Returns the ending with the report that the worker sends.
     * @param {Ending} ending
     */
    decide(ending) {
        return ending;
    }

    /**
     * Adds the failure record and the last progress to a report that gives the job back.
     * @param {Ending} ending
     * @returns {Ending}
     */
    #withDetails(ending) {
        const {report, error} = ending;
        if (!report || report.kind === 'complete') {
            return ending;
        }
        const {attempts} = this.#receiver.policies.of(this.#held.queue);
        const record = report.reason === undefined ? undefined : failureRecord(error, this, attempts);
        return {...ending, report: {...report, record, progress: this.#progress?.unstored}};
    }

    /**
     * Passes the report to the ledger, and announces the outcome once the cluster has answered. It never rejects.
     * @param {Ending} undecided
     */
    async end(undecided) {
        const held = this.#held;
        const {ledger} = this.#receiver;
        const ending = this.#withDetails(this.decide(undecided));
        const announcement = this.#lastAnnouncement(ending);
        if (!ending.report) {
            announcement.make(ending.isUnconfirmed ? 'unknown' : 'confirmed');
            ledger.endRun(held);
        } else if (announcement.isNeeded) {
            ledger.endRun(held, ending.report, announcement.confirmation);
            await announcement.makeWhenAnswered();
        } else {
            ledger.endRun(held, ending.report);
        }
    }

    /** Closing ends before the cluster has confirmed the follow-ups. While the receiver lasts, they are repeated. */
    announceUnconfirmed() {
        if (this.#hasThrown) {
            return;
        }
        const isRepeated = this.#held.state === 'finishing' && !this.#receiver.hasEnded;
        this.#lastAnnouncement({outcome: 'done'}).make(this.#mayBeStored || isRepeated ? 'unknown' : 'lost');
        this.#isAnnounced = true;
    }

    /** @param {Ending} ending */
    #lastAnnouncement(ending) {
        const {isOverdue, cancellation} = this.#held;
        const listener = isOverdue || this.#isAnnounced ? undefined : this.#listener;
        return this.#announcement(ending, listener, cancellation !== undefined && !this.#isAnnounced);
    }

    /** @param {Ending} ending @param {api.WorkerOptions['onResult']} listener @param {boolean} logsFate */
    #announcement({outcome, error}, listener, logsFate) {
        const result = {job: this.job, outcome, duration: this.#duration, error};
        return new Announcement(this.#receiver, result, listener, logsFate);
    }
}

exports.callingRun = callingRun;
exports.JobRun = JobRun;
