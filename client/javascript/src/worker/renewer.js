// Keeps a worker's jobs from timing out, and finds those that it has lost.

'use strict';

/** @import {HeldJob, Renewal} from './held-job.js' */
/** @import {Ledger} from './ledger.js' */
/** @import {Link} from '../connection/link.js' */
/** @import {Policies} from './policies.js' */
const {setTimeout: sleep} = require('node:timers/promises');

const TICK_MS = 20;
/** Most jobs end sooner, and so cost no request for the number of their attempt. */
const SHORT_RUN_MS = 50;

class Renewer {
    #link;
    #ledger;
    #policies;
    #renewedAt = 0;

    /** @param {Link} link @param {Ledger} ledger @param {Policies} policies */
    constructor(link, ledger, policies) {
        this.#link = link;
        this.#ledger = ledger;
        this.#policies = policies;
    }

    async step() {
        await sleep(TICK_MS, null, {ref: false});
        const now = performance.now();
        const isDue = now + TICK_MS >= this.#renewedAt + this.#policies.renewalInterval;
        if (isDue || this.#ledger.has('waiting')) {
            const batches = Map.groupBy(this.#ledger.renewals(), ({job, consumer}) => `${consumer} ${job.queue}`);
            await Promise.all([...batches.values()].map(batch => this.#renew(batch)));
            this.#renewedAt = now;
        }
        const jobs = this.#ledger.select(job => this.#lacksAttempt(job));
        await Promise.all(jobs.map(job => this.#learnAttempt(job)));
    }

    /** @param {HeldJob} job */
    #lacksAttempt(job) {
        if (job.attempt > 0) {
            return false;
        }
        if (job.state === 'running') {
            return this.#policies.of(job.queue).isLimited && performance.now() - job.startedAt >= SHORT_RUN_MS;
        }
        return job.state === 'hung' && job.ownership !== 'lost';
    }

    /**
     * A job's timeout grows with its attempts, and the watchdog must know it before an outage begins.
     * @param {HeldJob} job
     */
    async #learnAttempt(job) {
        job.attempt = Math.max(1, await job.readAttempt(this.#link, this.#policies.group));
    }

    /** @param {Renewal[]} batch */
    async #renew(batch) {
        const {job, consumer} = batch[0];
        const ids = batch.map(renewal => renewal.job.id);
        const command = ['XCLAIM', job.queue, this.#policies.group, consumer, 0, ...ids, 'JUSTID', 'IFOWNER', consumer];
        const reply = await this.#link.call(...command);
        const owned = new Set(reply.map(String));
        for (const renewal of batch) {
            this.#ledger.onRenewal(renewal, owned.has(renewal.job.id));
        }
    }
}

exports.Renewer = Renewer;
exports.TICK_MS = TICK_MS;
