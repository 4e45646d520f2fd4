// A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states.

'use strict';

const {FAIL} = require('./report.js');

/** @typedef {'waiting' | 'running' | 'canceled' | 'hung' | 'finishing' | 'deferred' | 'reporting' | 'removed'} State */
/** @typedef {'lost' | 'expired' | 'time-limit' | 'closing'} Cancellation */
/** @typedef {{controller: AbortController, timeLimit: number}} Run */
/** @typedef {{job: HeldJob, consumer: string, report: import('./report.js').Report}} PendingReport */
/**
 * A job as it was when its renewal was sent.
 * @typedef {{job: HeldJob, consumer: string, deliveries: number, state: State, sentAt: number}} Renewal
 */

/** @type {Record<Cancellation, string>} */
const EXPLANATIONS = {
    lost: 'this worker has lost the job',
    expired: 'the job could not be renewed within its timeout',
    'time-limit': 'its time limit is over',
    closing: 'the worker is closing, and its grace period is over',
};

/** Only the ledger changes its state. */
class HeldJob {
    /** @type {State} */
    state = 'waiting';
    /** @type {'owned' | 'redelivered' | 'lost'} */
    ownership = 'owned';
    /** How often this worker has received it, which identifies an outdated renewal. */
    deliveries = 1;
    /** When it was delivered, or when its last successful renewal was sent. */
    renewedAt = 0;

    // These describe its latest run.
    /** @type {Run | undefined} */
    run;
    startedAt = 0;
    /** The renewer sets this, if the queue has a limit. */
    attempt = 0;
    /** @type {Cancellation | undefined} */
    cancellation;
    report = FAIL;
    /** The consumer name under which the run has ended. */
    reportsAs = '';
    /** How many of its handler's calls of `close` are waiting. */
    pendingCloses = 0;
    /** What the latest of those calls waits for, or has waited for. @type {Promise<void> | undefined} */
    latestClose;

    /**
     * @param {string} queue
     * @param {string} id of its message, which renewals and reports use
     * @param {Record<string, Buffer>} fields
     * @param {string} consumer
     * @param {string} [jobId] if it looks tracked
     */
    constructor(queue, id, fields, consumer, jobId) {
        this.queue = queue;
        this.id = id;
        this.jobId = jobId;
        this.key = `${id} ${queue}`;
        this.fields = fields;
        this.consumer = consumer;
    }

    get isInHandler() {
        return this.state === 'running' || this.state === 'canceled' || this.state === 'hung';
    }

    get isHandlerClosing() {
        return this.isInHandler && this.pendingCloses > 0;
    }

    /** Whether its run has started and not ended. */
    get isActive() {
        return this.isInHandler || this.state === 'finishing';
    }

    get needsSlot() {
        return this.isActive || this.state === 'waiting' || this.ownership === 'redelivered';
    }

    /**
     * Asks for the number of its attempt, which a delivery does not tell. It is 0 if the job is no longer pending.
     * @param {import('../connection/link.js').Link} link
     * @param {string} group
     * @returns {Promise<number>}
     */
    async readAttempt(link, group) {
        const [row] = await link.call('XPENDING', this.queue, group, this.id, this.id, 1);
        return row ? row[3] : 0;
    }

    toString() {
        return `job ${this.jobId ?? this.id} of '${this.queue}'`;
    }
}

exports.EXPLANATIONS = EXPLANATIONS;
exports.HeldJob = HeldJob;
