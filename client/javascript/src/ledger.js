// A worker's jobs and consumer names. It decides what may run, and does no I/O.

/** @import {Run} from './job.js' */
import {randomBytes} from 'node:crypto';
import {hostname} from 'node:os';

/** The options of XNACK, starting with the mode, or none for XACK. @typedef {(string | number)[]} Report */

/**
 * A job that the worker has received and not finished with.
 * @typedef {object} Held
 * @property {string} queue
 * @property {string} id
 * @property {Record<string, Buffer>} fields
 * @property {string} consumer
 * @property {number} deliveries how often this worker has received it, which tells an outdated renewal
 * @property {boolean} isOwned
 * @property {boolean} awaitsStart whether it starts once no run or report is left, and a renewal has succeeded
 * @property {Run} [run]
 * @property {{consumer: string, options: Report}} [report]
 */

export const GIVE_BACK = ['SILENT'];
/** It bounds the reports that an outage piles up. */
const HELD_PER_PLACE = 4;

const newName = () => `${hostname().split('.')[0]}-${process.pid}-${randomBytes(8).toString('hex')}`;

/** @param {Held} job */
export const isReadyToStart = job => job.awaitsStart && !job.run && !job.report;

export class Ledger {
    isClosing = false;
    /** The names under which it no longer reads, and since when. @type {Map<string, number>} */
    retired = new Map();
    #places;
    #starter;
    /** @type {Map<string, Held>} */
    #held = new Map();
    #endedDuringRead = new Set();
    #consumer = newName();
    /** The name of the outstanding read. */
    #readsAs = '';
    #hasUnconfirmedReports = false;
    /** @type {Set<() => void>} */
    #waiters = new Set();
    #isNotifying = false;

    /** @param {number} places @param {(job: Held) => Run} starter which must not call the handler before it returns */
    constructor(places, starter) {
        this.#places = places;
        this.#starter = starter;
    }

    /** Resolves to whether the condition holds before the time is up. @param {() => unknown} condition @param {number} mostMs @returns {Promise<boolean>} */
    async wait(condition, mostMs) {
        return !!condition() || new Promise(resolve => {
            const end = () => {
                clearTimeout(timer);
                this.#waiters.delete(check);
                resolve(!!condition());
            };
            const check = () => condition() && end();
            const timer = setTimeout(end, Math.max(0, Math.min(mostMs, 2 ** 31 - 1)));
            this.#waiters.add(check);
        });
    }

    /** The waiters check later, so that the jobs that end together share one report and one read. */
    notify() {
        if (!this.#isNotifying) {
            this.#isNotifying = true;
            setImmediate(() => {
                this.#isNotifying = false;
                this.#waiters.forEach(check => check());
            });
        }
    }

    /** @param {(job: Held) => unknown} condition */
    select(condition) {
        return [...this.#held.values()].filter(condition);
    }

    freePlaces() {
        // A finished job must not be delivered again, so its report comes first.
        if (this.isClosing || this.#hasUnconfirmedReports) {
            return 0;
        }
        return Math.max(0, Math.min(this.#places - this.select(job => job.run || job.awaitsStart).length, HELD_PER_PLACE * this.#places - this.#held.size));
    }

    beginRead() {
        this.#endedDuringRead.clear();
        return this.#readsAs = this.#consumer;
    }

    endRead() {
        this.#readsAs = '';
        this.notify();
    }

    /** @param {string} queue @param {string} id @param {Record<string, Buffer>} fields @param {string} consumer */
    onDelivered(queue, id, fields, consumer) {
        const key = `${id} ${queue}`;
        const job = this.#held.get(key) ?? {queue, id, fields, consumer, deliveries: 0, isOwned: true, awaitsStart: false};
        this.#held.set(key, job);
        job.consumer = consumer;
        job.isOwned = true;
        // A report that crossed the read may have ended this delivery already.
        if (job.deliveries++ === 0 && consumer === this.#consumer && !this.#endedDuringRead.has(key)) {
            job.run = this.#starter(job);
        } else if (!job.run || job.run.cancellation || job.run.hasEnded) {
            job.awaitsStart = true;
            this.#settle(job);
        }
    }

    /** @param {Held} job */
    #settle(job) {
        // Under a retired name, a report that runs late would release the job during its run.
        if ((this.isClosing || job.consumer !== this.#consumer) && isReadyToStart(job)) {
            job.awaitsStart = false;
            job.report = {consumer: job.consumer, options: GIVE_BACK};
        }
        const key = `${job.id} ${job.queue}`;
        if (!job.run && !job.report && !job.awaitsStart && this.#held.get(key) === job) {
            this.#held.delete(key);
            this.#endedDuringRead.add(key);
        }
        this.notify();
    }

    /** @param {Held} job @param {Report | undefined} options */
    endRun(job, options) {
        job.run = undefined;
        job.report = options && {consumer: job.consumer, options};
        this.#settle(job);
    }

    /** Those that may be sent now. */
    reports() {
        return [...this.#held.values()].flatMap(job => {
            if (!job.report) {
                return [];
            }
            const {consumer, options} = job.report;
            if (consumer === this.#consumer || options[0] !== 'FAIL') {
                return [{job, consumer, options}];
            }
            // If the last read under this name has brought the job again, a repeat would fail that attempt too.
            return consumer === this.#readsAs ? [] : [{job, consumer, options: job.awaitsStart ? GIVE_BACK : options}];
        });
    }

    /** @param {Held} job */
    onConfirmed(job) {
        job.report = undefined;
        this.#settle(job);
    }

    /** @param {boolean} exist */
    setUnconfirmedReports(exist) {
        this.#hasUnconfirmedReports = exist;
        this.notify();
    }

    /** Returns what takes the result of a renewal that is sent now. That tells whether it has canceled a handler. @param {Held} job */
    beginRenewal(job) {
        const {deliveries} = job;
        const startsRun = isReadyToStart(job);
        return (/** @type {boolean} */ isOwned) => {
            if (job.deliveries !== deliveries) {
                return false;
            }
            if (!isOwned) {
                job.isOwned = job.awaitsStart = false;
                this.#settle(job);
            } else if (startsRun && isReadyToStart(job)) {
                job.awaitsStart = false;
                job.run = this.#starter(job);
            }
            return !isOwned && !!job.run?.cancel('lost');
        };
    }

    /** A request under this name got no reply. If it runs again or late, it must not affect later deliveries. @param {string} name */
    retire(name) {
        this.retired.set(name, performance.now());
        this.#consumer = name === this.#consumer ? newName() : this.#consumer;
    }

    close() {
        this.isClosing = true;
        this.retire(this.#consumer);
        this.#held.forEach(job => this.#settle(job));
        this.notify();
    }
}
