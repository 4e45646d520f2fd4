// A worker's jobs and consumer names. It decides what may run, and does no I/O.

'use strict';

/** @import {Confirmation} from './confirmation.js' */
/** @import {CancelReason} from '../../api.js' */
/** @import {HeldJob, Moment, PendingReport, Renewal, Run, State} from './held-job.js' */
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

const SYSTEM_CLOCK = {monotonic: () => performance.now(), wall: () => Date.now()};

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
    /** The active jobs, and the confirmations to which ended runs have passed their slots. @type {Set<object>} */
    #slotHolders = new Set();
    /** The jobs that have become ready, in order. Some may have left that state. @type {Set<HeldJob>} */
    #ready = new Set();
    /** Those whose runs have yet to announce their outcomes. @type {Set<Confirmation>} */
    #confirmations = new Set();
    #removedDuringRead = new Set();
    #consumer = newName();
    /** The name of the outstanding read. */
    #readsAs = '';
    #readAt;
    #hasUnconfirmedReports = false;
    #isAbandoned = false;

    /**
     * @param {number} slots
     * @param {(job: HeldJob) => Run} starter which must not call the handler before it returns
     * @param {{warn: (message: string) => void}} log
     */
    constructor(slots, starter, log, clock = SYSTEM_CLOCK, permit = PROCESS_PERMIT) {
        this.#slots = slots;
        this.#starter = starter;
        this.#log = log;
        this.#clock = clock;
        this.#permit = permit;
        this.#readAt = this.#moment();
    }

    /** @returns {Moment} */
    #moment() {
        return {monotonic: this.#clock.monotonic(), wall: this.#clock.wall()};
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

    /** The name under which it reads. */
    get consumer() {
        return this.#consumer;
    }

    /** Returns the consumer's name. */
    beginRead() {
        this.#removedDuringRead.clear();
        this.#readsAs = this.#consumer;
        this.#readAt = this.#moment();
        return this.#consumer;
    }

    endRead() {
        this.#readsAs = '';
        this.changed.notify();
    }

    /** @param {HeldJob[]} jobs */
    onDelivered(jobs) {
        const now = this.#clock.monotonic();
        for (const job of jobs) {
            const known = this.#held.get(job.key);
            if (known) {
                this.#onRedelivered(known, job.consumer);
                continue;
            }
            this.#held.set(job.key, job);
            job.renewedAt = now;
            job.provenAt = this.#readAt;
            if (this.#mayStart(job) && !this.#removedDuringRead.has(job.key)) {
                this.#makeReady(job);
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
        job.renewedAt = this.#clock.monotonic();
        job.hungAt = job.renewedAt;
        job.attempt = 0;
        if (job.isUnstarted) {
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
    #makeReady(job) {
        job.state = 'ready';
        this.#ready.add(job);
        this.#startReadyJobs();
    }

    #startReadyJobs() {
        for (const job of this.#ready) {
            if (this.#slotHolders.size >= this.#slots) {
                return;
            }
            this.#ready.delete(job);
            if (job.state !== 'ready') {
                continue;
            }
            if (this.#mayHaveTimedOut(job)) {
                this.#waitOrRelease(job);
            } else {
                this.#start(job);
            }
        }
    }

    /** @param {HeldJob} job */
    #mayHaveTimedOut({provenAt, timeout}) {
        const now = this.#moment();
        return Math.max(now.monotonic - provenAt.monotonic, now.wall - provenAt.wall) >= timeout;
    }

    /** @param {HeldJob} job */
    #start(job) {
        this.#slotHolders.add(job);
        job.cancellation = undefined;
        job.isOverdue = false;
        job.startedAt = this.#clock.monotonic();
        job.run = this.#starter(job);
        job.state = 'running';
    }

    /** @param {HeldJob} job */
    leaveHandler(job) {
        job.state = 'finishing';
        this.changed.notify();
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
        this.#freeSlot(job);
    }

    /**
     * Frees the job's slot, or passes it to the confirmation, for which {@link onAnnounced} must follow.
     * @param {HeldJob} job
     * @param {Report} [report] unless the cluster needs none
     * @param {Confirmation} [confirmation] of that report
     */
    endRun(job, report, confirmation) {
        this.#deferredBytes.delete(job);
        if (confirmation && this.#slotHolders.has(job)) {
            this.#slotHolders.add(confirmation);
        }
        if (report) {
            // An expired job has timed out, so a read that overtook its report would use an attempt.
            this.#hasUnconfirmedReports ||= job.cancellation === 'expired';
            this.#beginReport(job, report, confirmation);
        } else if (job.reports.length > 0) {
            job.state = 'reporting';
        } else {
            this.#complete(job);
        }
        this.#freeSlot(job);
    }

    /**
     * The run has logged its end, and called onResult.
     * @param {Confirmation} confirmation
     */
    onAnnounced(confirmation) {
        this.#confirmations.delete(confirmation);
        this.#freeSlot(confirmation);
    }

    get areAllAnnounced() {
        return this.#confirmations.size === 0;
    }

    /** @param {HeldJob | Confirmation} holder */
    #freeSlot(holder) {
        this.#slotHolders.delete(holder);
        this.#startReadyJobs();
        this.changed.notify();
    }

    /**
     * The first cause stays, unless the job is lost, because its failure must then not be reported.
     * @param {HeldJob} job
     * @param {CancelReason} cause
     */
    #cancel(job, cause) {
        if (job.state === 'running') {
            job.state = 'canceled';
        } else if (!job.isInHandler || job.isOverdue || cause !== 'lost') {
            return;
        }
        job.cancellation = cause;
        job.run?.context.cancellation.request(cause);
        this.#log.warn(`the handler of ${job} is canceled, because ${EXPLANATIONS[cause]}`);
    }

    enforceTimeLimits() {
        const now = this.#clock.monotonic();
        for (const job of this.#held.values()) {
            const excess = now - job.startedAt - (job.run?.context.timeLimit ?? Infinity);
            if (!job.isInHandler || excess < 0) {
                continue;
            }
            this.#cancel(job, 'time-limit');
            this.#releasePermit(job);
            if (job.state === 'canceled' && excess > STOP_MS) {
                job.state = 'hung';
                job.hungAt = now;
                this.#log.warn(`the handler of ${job} ignores its time limit, so the job fails unless it ends soon`);
            }
        }
    }

    /**
     * Returns the hung jobs whose deliveries the worker should fail now.
     * @param {(job: HeldJob) => number} longestHang
     */
    hungTooLong(longestHang) {
        const now = this.#clock.monotonic();
        return this.select(job => this.#mayFailAsHung(job) && now - job.hungAt >= longestHang(job));
    }

    /** @param {HeldJob} job */
    #mayFailAsHung(job) {
        return job.state === 'hung' && job.ownership !== 'lost' && job.reports.length === 0;
    }

    /**
     * Ends the delivery of a job whose handler keeps its slot. It returns false if that is no longer due.
     * @param {HeldJob} job
     * @param {Report} report
     * @param {Confirmation} [confirmation]
     */
    failAsHung(job, report, confirmation) {
        if (!this.#mayFailAsHung(job)) {
            return false;
        }
        job.isOverdue = true;
        job.ownership = 'owned';
        this.#addReport(job, report, confirmation);
        return true;
    }

    /**
     * Cancels the handlers whose job has gone without a renewal for its expiry time.
     * @param {(job: HeldJob) => number} expiry
     */
    expire(expiry) {
        for (const job of this.inState('running')) {
            if (this.#clock.monotonic() - job.renewedAt >= expiry(job)) {
                this.#cancel(job, 'expired');
            }
        }
    }

    // Reports.

    /** @param {HeldJob} job @param {Report} report @param {Confirmation} [confirmation] */
    #beginReport(job, report, confirmation) {
        job.state = 'reporting';
        this.#addReport(job, report, confirmation);
    }

    /** @param {HeldJob} job @param {Report} report @param {Confirmation} [confirmation] */
    #addReport(job, report, confirmation) {
        job.reports.push({job, consumer: job.consumer, report, confirmation});
        if (confirmation) {
            this.#confirmations.add(confirmation);
        }
        if (this.#isAbandoned) {
            confirmation?.settle('lost');
        }
        this.changed.notify();
    }

    get hasReports() {
        return this.select(job => job.reports.length > 0).length > 0;
    }

    /**
     * Returns the reports that may be sent now.
     * @returns {PendingReport[]}
     */
    reports() {
        const reports = [];
        for (const job of this.select(each => each.reports.length > 0)) {
            const [pending] = job.reports;
            // If the last read under a retired name brings the job again, a repeat would fail that attempt too.
            const mayFailTwice = pending.report.kind === 'fail' && pending.consumer !== this.#consumer;
            if (mayFailTwice && pending.consumer === this.#readsAs) {
                continue;
            }
            reports.push(mayFailTwice && job.ownership === 'redelivered' ? {...pending, report: RELEASE} : pending);
        }
        return reports;
    }

    /** @param {HeldJob} job @param {Report} report */
    replaceReport(job, report) {
        job.reports[0] = {...job.reports[0], report};
    }

    /**
     * The cluster has given its final answer to the first report of each job.
     * @param {HeldJob[]} jobs
     * @param {boolean} hasEffect
     */
    onConfirmed(jobs, hasEffect) {
        for (const job of jobs) {
            job.reports.shift()?.confirmation?.onReply(hasEffect);
            if (job.state === 'reporting' && job.reports.length === 0) {
                this.#complete(job);
            } else if (job.ownership === 'owned') {
                job.ownership = 'lost';
            }
        }
        this.changed.notify();
    }

    /**
     * A report got no reply, and will be repeated.
     * @param {PendingReport} pending
     */
    onUncertain({consumer, confirmation}) {
        if (confirmation) {
            confirmation.isUncertain = true;
        }
        this.retire(consumer);
    }

    /** Frees the slots of the runs that wait for an answer, because only running further jobs can empty the cluster. */
    onClusterFull() {
        for (const confirmation of this.#confirmations) {
            if (!confirmation.answer) {
                this.#freeSlot(confirmation);
            }
        }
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
            this.#ready.delete(job);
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
        const jobs = this.select(job => job.ownership !== 'lost');
        const sentAt = this.#moment();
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
        job.renewedAt = renewal.sentAt.monotonic;
        job.provenAt = renewal.sentAt;
        if (renewal.state === 'waiting' && job.state === 'waiting') {
            this.#makeReady(job);
        }
    }

    /** @param {HeldJob} job */
    #onLost(job) {
        job.ownership = 'lost';
        if (job.isUnstarted) {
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
        this.retired.set(name, this.#clock.monotonic());
        if (name === this.#consumer) {
            this.#consumer = newName();
        }
    }

    close() {
        this.isClosing = true;
        this.retire(this.#consumer);
        for (const job of this.select(each => each.isUnstarted)) {
            this.#beginReport(job, RELEASE);
        }
        this.changed.notify();
    }

    cancelAll() {
        this.#held.forEach(job => this.#cancel(job, 'closing'));
    }

    /** No run waits any longer for the answer to a report that has begun. Handlers that still run keep their jobs. */
    endClosing() {
        this.#stopWaiting();
        for (const job of this.#held.values()) {
            this.#releasePermit(job);
            if (job.isInHandler && job.ownership !== 'lost' && !job.isOverdue) {
                this.#log.warn(`the handler of ${job} has not stopped, so the job is renewed while this process lives`);
            }
        }
    }

    get needsCluster() {
        return this.select(job => job.needsCluster).length > 0;
    }

    /** The worker sends nothing from now on. */
    abandon() {
        this.#isAbandoned = true;
        this.#stopWaiting();
    }

    #stopWaiting() {
        this.#confirmations.forEach(confirmation => confirmation.settle('unknown'));
    }
}

exports.Ledger = Ledger;
