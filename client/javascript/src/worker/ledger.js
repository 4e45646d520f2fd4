// A worker's jobs and consumer names. It decides what may run, and does no I/O.

'use strict';

/** @import {Cancellation, HeldJob, PendingReport, Renewal, Run, State} from './held-job.js' */
/** @import {Report} from './report.js' */
const {randomBytes} = require('node:crypto');
const {hostname} = require('node:os');
const {Condition} = require('../values/condition.js');
const {EXPLANATIONS} = require('./held-job.js');
const {RELEASE} = require('./report.js');

/** How long a handler may take to stop after its time limit. */
const STOP_MS = 5000;
/** This bounds the reports that an outage piles up. */
const HELD_PER_SLOT = 4;

// With so many deferred jobs or bytes, a queue is no longer read.
const MAX_DEFERRED_JOBS = 1000;
const MAX_DEFERRED_BYTES = 64 << 20;

/** A process runs one isolated job at a time, so that a job that crashes it takes no other isolated job along. */
const PROCESS_PERMIT = {isFree: true};

function newName() {
    const [host] = hostname().split('.');
    return `${host}-${process.pid}-${randomBytes(8).toString('hex')}`;
}

class Ledger {
    changed = new Condition();
    isClosing = false;
    /** The names under which it no longer reads, and since when. @type {Map<string, number>} */
    retired = new Map();
    #slots;
    #starter;
    #log;
    #clock;
    #permit;
    /** The job that holds the permit. @type {HeldJob | undefined} */
    #isolated;
    /** @type {Map<HeldJob, number>} */
    #deferredBytes = new Map();
    /** @type {Map<string, HeldJob>} */
    #held = new Map();
    #removedDuringRead = new Set();
    #consumer = newName();
    /** The name of the outstanding read. */
    #readsAs = '';
    #hasUnconfirmedReports = false;

    /**
     * @param {number} slots
     * @param {(job: HeldJob) => Run} starter which must not call the handler before it returns
     * @param {{warn: (message: string) => void}} log
     */
    constructor(slots, starter, log, clock = () => performance.now(), permit = PROCESS_PERMIT) {
        this.#slots = slots;
        this.#starter = starter;
        this.#log = log;
        this.#clock = clock;
        this.#permit = permit;
    }

    /** @param {(job: HeldJob) => boolean} condition */
    select(condition) {
        return [...this.#held.values()].filter(condition);
    }

    /** @param {State} state */
    inState(state) {
        return this.select(job => job.state === state);
    }

    /** @param {State} state */
    has(state) {
        return this.inState(state).length > 0;
    }

    // Reads.

    freeSlots() {
        // A finished job must not be delivered again, so its report comes first.
        if (this.isClosing || this.#hasUnconfirmedReports) {
            return 0;
        }
        const busy = this.select(job => job.needsSlot);
        const room = HELD_PER_SLOT * this.#slots - this.#held.size + this.#deferredBytes.size;
        return Math.max(0, Math.min(this.#slots - busy.length, room));
    }

    /** Returns the queues that must not be read, because too many of their jobs are deferred. */
    blockedQueues() {
        const blocked = [];
        for (const [queue, entries] of Map.groupBy(this.#deferredBytes, ([job]) => job.queue)) {
            const bytes = entries.reduce((sum, [, size]) => sum + size, 0);
            if (entries.length >= MAX_DEFERRED_JOBS || bytes >= MAX_DEFERRED_BYTES) {
                blocked.push(queue);
            }
        }
        return blocked;
    }

    /** Returns the consumer's name. */
    beginRead() {
        this.#removedDuringRead.clear();
        this.#readsAs = this.#consumer;
        return this.#consumer;
    }

    endRead() {
        this.#readsAs = '';
        this.changed.notify();
    }

    /** @param {HeldJob[]} jobs */
    onDelivered(jobs) {
        const now = this.#clock();
        for (const job of jobs) {
            const known = this.#held.get(job.key);
            if (known) {
                this.#onRedelivered(known, job.consumer);
                continue;
            }
            this.#held.set(job.key, job);
            job.renewedAt = now;
            if (this.#mayStart(job) && !this.#removedDuringRead.has(job.key)) {
                this.#start(job);
            } else {
                // A report that crossed the read may have ended this delivery already.
                this.#waitOrRelease(job);
            }
        }
    }

    /** @param {HeldJob} job @param {string} name */
    #onRedelivered(job, name) {
        job.consumer = name;
        job.deliveries++;
        job.renewedAt = this.#clock();
        job.attempt = 0;
        if (job.state === 'waiting') {
            this.#waitOrRelease(job);
        } else if (job.state === 'running' || job.state === 'deferred') {
            job.ownership = 'owned';
        } else {
            job.ownership = 'redelivered';
        }
    }

    /**
     * Under a retired name, a report that runs late would release the job during its run.
     * @param {HeldJob} job
     */
    #mayStart(job) {
        return !this.isClosing && job.consumer === this.#consumer;
    }

    /** @param {HeldJob} job */
    #waitOrRelease(job) {
        job.ownership = 'owned';
        if (this.#mayStart(job)) {
            job.state = 'waiting';
        } else {
            this.#beginReport(job, RELEASE);
        }
    }

    // Isolated jobs.

    /** If it returns true, {@link onIsolatedRead} must follow. */
    acquirePermit() {
        const wasFree = this.#permit.isFree;
        this.#permit.isFree = false;
        return wasFree;
    }

    /**
     * Passes the permit to the job that the read has delivered, if there is one.
     * @param {HeldJob[]} jobs
     */
    onIsolatedRead(jobs) {
        this.onDelivered(jobs);
        const job = this.#held.get(jobs[0]?.key);
        if (!job || job.state === 'deferred' || this.isClosing) {
            this.#permit.isFree = true;
        } else {
            this.#isolated = job;
        }
    }

    /** @param {HeldJob} job */
    #releasePermit(job) {
        if (job === this.#isolated) {
            this.#isolated = undefined;
            this.#permit.isFree = true;
        }
    }

    get hasIsolatedJob() {
        return this.#isolated !== undefined;
    }

    // Runs.

    /** @param {HeldJob} job */
    #start(job) {
        job.cancellation = undefined;
        job.startedAt = this.#clock();
        job.run = this.#starter(job);
        job.state = 'running';
    }

    /** @param {HeldJob} job */
    leaveHandler(job) {
        job.state = 'finishing';
    }

    /**
     * Frees the slot and the permit of a job whose follow-ups must wait, which can take days.
     * @param {HeldJob} job
     * @param {number} bytes
     */
    defer(job, bytes) {
        job.state = 'deferred';
        if (job.ownership === 'redelivered') {
            job.ownership = 'owned';
        }
        this.#deferredBytes.set(job, bytes);
        this.#releasePermit(job);
        this.changed.notify();
    }

    /**
     * Frees the job's slot.
     * @param {HeldJob} job
     * @param {Report} [report] unless the cluster needs none
     */
    endRun(job, report) {
        this.#deferredBytes.delete(job);
        if (report) {
            // An expired job has timed out, so a read that overtook its report would use an attempt.
            this.#hasUnconfirmedReports ||= job.cancellation === 'expired';
            this.#beginReport(job, report);
        } else {
            this.#complete(job);
        }
    }

    /**
     * The first cause stays, unless the job is lost, because its failure must then not be reported.
     * @param {HeldJob} job
     * @param {Cancellation} cause
     */
    #cancel(job, cause) {
        if (job.state === 'running') {
            job.state = 'canceled';
        } else if (!job.isInHandler || cause !== 'lost') {
            return;
        }
        job.cancellation = cause;
        job.run?.controller.abort();
        this.#log.warn(`the handler of ${job} is canceled, because ${EXPLANATIONS[cause]}`);
    }

    enforceTimeLimits() {
        const now = this.#clock();
        for (const job of this.#held.values()) {
            const excess = now - job.startedAt - (job.run?.timeLimit ?? Infinity);
            if (!job.isInHandler || excess < 0) {
                continue;
            }
            this.#cancel(job, 'time-limit');
            this.#releasePermit(job);
            if (job.state === 'canceled' && excess > STOP_MS) {
                job.state = 'hung';
                this.#log.warn(`the handler of ${job} ignores its time limit, so the job is no longer renewed`);
            }
        }
    }

    /**
     * Cancels the handlers whose job has gone without a renewal for its expiry time.
     * @param {(job: HeldJob) => number} expiry
     */
    expire(expiry) {
        for (const job of this.inState('running')) {
            if (this.#clock() - job.renewedAt >= expiry(job)) {
                this.#cancel(job, 'expired');
            }
        }
    }

    // Reports.

    /** @param {HeldJob} job @param {Report} report */
    #beginReport(job, report) {
        job.report = report;
        job.reportsAs = job.consumer;
        job.state = 'reporting';
        this.changed.notify();
    }

    /**
     * Returns the reports that may be sent now.
     * @returns {PendingReport[]}
     */
    reports() {
        const reports = [];
        for (const job of this.inState('reporting')) {
            let report = job.report;
            // If the last read under a retired name brings the job again, a repeat would fail that attempt too.
            if (report.kind === 'fail' && job.reportsAs !== this.#consumer) {
                if (job.reportsAs === this.#readsAs) {
                    continue;
                }
                if (job.ownership === 'redelivered') {
                    report = RELEASE;
                }
            }
            reports.push({job, consumer: job.reportsAs, report});
        }
        return reports;
    }

    /** @param {HeldJob} job @param {Report} report */
    replaceReport(job, report) {
        job.report = report;
    }

    /** @param {HeldJob[]} jobs */
    onConfirmed(jobs) {
        jobs.forEach(job => this.#complete(job));
    }

    /**
     * Ends a delivery that has neither a run nor a report left.
     * @param {HeldJob} job
     */
    #complete(job) {
        if (job.ownership === 'redelivered') {
            this.#waitOrRelease(job);
        } else {
            job.state = 'removed';
            this.#held.delete(job.key);
            this.#removedDuringRead.add(job.key);
            this.#releasePermit(job);
        }
        this.changed.notify();
    }

    /** @param {boolean} exist */
    setUnconfirmedReports(exist) {
        this.#hasUnconfirmedReports = exist;
        this.changed.notify();
    }

    // Renewals.

    /** @returns {Renewal[]} */
    renewals() {
        const jobs = this.select(job => job.ownership !== 'lost' && job.state !== 'hung');
        const sentAt = this.#clock();
        return jobs.map(job => ({job, consumer: job.consumer, deliveries: job.deliveries, state: job.state, sentAt}));
    }

    /** @param {Renewal} renewal @param {boolean} isOwned */
    onRenewal(renewal, isOwned) {
        const {job} = renewal;
        if (job.deliveries !== renewal.deliveries) {
            return;
        }
        if (!isOwned) {
            this.#onLost(job);
            return;
        }
        job.renewedAt = renewal.sentAt;
        if (renewal.state === 'waiting' && job.state === 'waiting') {
            this.#start(job);
        }
    }

    /** @param {HeldJob} job */
    #onLost(job) {
        job.ownership = 'lost';
        if (job.state === 'waiting') {
            this.#complete(job);
        } else {
            this.#cancel(job, 'lost');
            this.changed.notify();
        }
    }

    // Names and closing.

    /**
     * A request under this name got no reply. If it runs again or late, it must not affect later deliveries.
     * @param {string} name
     */
    retire(name) {
        this.retired.set(name, this.#clock());
        if (name === this.#consumer) {
            this.#consumer = newName();
        }
    }

    close() {
        this.isClosing = true;
        this.retire(this.#consumer);
        for (const job of this.inState('waiting')) {
            this.#beginReport(job, RELEASE);
        }
        this.changed.notify();
    }

    cancelAll() {
        this.#held.forEach(job => this.#cancel(job, 'closing'));
    }

    /** Gives up the jobs that are left at the end of closing. */
    abandon() {
        for (const job of this.#held.values()) {
            this.#releasePermit(job);
            if (job.isInHandler) {
                this.#log.warn(`the handler of ${job} has not stopped, so the job times out`);
            }
        }
    }
}

exports.Ledger = Ledger;
