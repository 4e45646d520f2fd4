// A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states.

'use strict';

/** @import {Confirmation} from './confirmation.js' */
/** @import {Report} from './report.js' */

/**
 * @typedef {'waiting' | 'ready' | 'running' | 'canceled' | 'hung' | 'finishing' | 'deferred' | 'reporting' | 'removed'} State
 */
/** @import {CancelReason} from '../../api.js' */
/**
 * @typedef {object} Run
 * @property {{cancellation: import('../values/cancellation.js').Cancellation, timeLimit: number}} context
 * @property {() => void} failAsHung
 * @property {() => void} announceUnconfirmed
 */
/**
 * A report, with the consumer name under which it has begun.
 * @typedef {{job: HeldJob, consumer: string, report: Report, confirmation?: Confirmation}} PendingReport
 */
/**
 * A time by both clocks, because the monotonic one stops while a machine sleeps.
 * @typedef {{monotonic: number, wall: number}} Moment
 */
/**
 * A job as it was when its renewal was sent.
 * @typedef {{job: HeldJob, consumer: string, deliveries: number, state: State, sentAt: Moment}} Renewal
 */

/** @type {Record<CancelReason, string>} */
const EXPLANATIONS = {
    lost: 'this worker has lost the job',
    expired: 'the job could not be renewed within its timeout',
    'time-limit': 'its time limit is over',
    closing: 'the worker is closing, and its grace period is over',
};

/**
 * Returns 0 if the job is no longer pending.
 * @param {any[][]} rows
 * @returns {number}
 */
const parseAttempt = ([row]) => (row ? row[3] : 0);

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
    /** When the last read or renewal that has proved the ownership was sent. @type {Moment} */
    provenAt = {monotonic: 0, wall: 0};
    /** Its queue's timeout, for which such a proof is valid. */
    timeout = Infinity;
    /** They are sent in order. Only a late success can follow another report. @type {PendingReport[]} */
    reports = [];

    // These describe its latest run.
    /** @type {Run | undefined} */
    run;
    startedAt = 0;
    /** The renewer sets this, if the queue has a limit or the handler hangs. */
    attempt = 0;
    /** @type {CancelReason | undefined} */
    cancellation;
    /** When the handler began to hang, or the job was delivered again after that. */
    hungAt = 0;
    /** Whether the worker has failed the run while its handler hung. */
    isOverdue = false;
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

    /** Only follow-ups keep a run from ending together with its handler. */
    get awaitsFollowUps() {
        return this.state === 'finishing' || this.state === 'deferred';
    }

    get isUnstarted() {
        return this.state === 'waiting' || this.state === 'ready';
    }

    get needsSlot() {
        return this.isActive || this.isUnstarted || this.ownership === 'redelivered';
    }

    /** It is false if only a handler is left, whose job needs neither a renewal nor a report. */
    get needsCluster() {
        return !this.isInHandler || this.ownership !== 'lost' || this.reports.length > 0;
    }

    /**
     * Asks for the number of its attempt, which a delivery does not tell.
     * @param {string} group
     */
    attemptCommand(group) {
        return ['XPENDING', this.queue, group, this.id, this.id, 1];
    }

    /** @param {import('../connection/link.js').Link} link @param {string} group */
    async readAttempt(link, group) {
        return parseAttempt(await link.call(...this.attemptCommand(group)));
    }

    toString() {
        return `job ${this.jobId ?? this.id} of '${this.queue}'`;
    }
}

exports.EXPLANATIONS = EXPLANATIONS;
exports.HeldJob = HeldJob;
exports.parseAttempt = parseAttempt;
