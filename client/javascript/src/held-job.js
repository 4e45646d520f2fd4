// A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states.

import {FAIL} from './report.js';

/** @typedef {'waiting' | 'running' | 'canceled' | 'hung' | 'finishing' | 'reporting' | 'removed'} State */
/** @typedef {'lost' | 'time-limit' | 'closing'} Cancellation */
/** @typedef {{job: HeldJob, consumer: string, report: import('./report.js').Report}} PendingReport */
/**
 * A job as it was when its renewal was sent.
 * @typedef {{job: HeldJob, consumer: string, deliveries: number, state: State}} Renewal
 */

/** Only the ledger changes its fields. */
export class HeldJob {
    /** @type {State} */
    state = 'waiting';
    /** @type {'owned' | 'redelivered' | 'lost'} */
    ownership = 'owned';
    /** How often this worker has received it, which identifies an outdated renewal. */
    deliveries = 1;

    // These describe its latest run.
    /** @type {AbortController | undefined} */
    controller;
    startedAt = 0;
    /** @type {Cancellation | undefined} */
    cancellation;
    report = FAIL;
    /** The consumer name under which the run has ended. */
    reportsAs = '';

    /** @param {string} queue @param {string} id @param {Record<string, Buffer>} fields @param {string} consumer */
    constructor(queue, id, fields, consumer) {
        this.queue = queue;
        this.id = id;
        this.key = `${id} ${queue}`;
        this.fields = fields;
        this.consumer = consumer;
    }

    get isInHandler() {
        return this.state === 'running' || this.state === 'canceled' || this.state === 'hung';
    }

    /** Whether its run has started and not ended. */
    get isActive() {
        return this.isInHandler || this.state === 'finishing';
    }

    get needsSlot() {
        return this.isActive || this.state === 'waiting' || this.ownership === 'redelivered';
    }

    toString() {
        return `job ${this.id} of '${this.queue}'`;
    }
}
