// Keeps a worker's jobs from timing out, finds those that it has lost, and enforces the time limit.

/** @import {Ledger} from './ledger.js' */
/** @import {Link} from './link.js' */
/** @import {Policies} from './policies.js' */
import {setTimeout as sleep} from 'node:timers/promises';

const TICK_MS = 20;

export class Renewer {
    #link;
    #ledger;
    #policies;
    #timeLimit;
    #renewedAt = 0;

    /** @param {Link} link @param {Ledger} ledger @param {Policies} policies @param {number} timeLimit */
    constructor(link, ledger, policies, timeLimit) {
        this.#link = link;
        this.#ledger = ledger;
        this.#policies = policies;
        this.#timeLimit = timeLimit;
    }

    async step() {
        await sleep(TICK_MS);
        this.#ledger.enforce(this.#timeLimit);
        const now = performance.now();
        const isDue = now + TICK_MS >= this.#renewedAt + this.#policies.renewalInterval;
        if (isDue || this.#ledger.has('waiting')) {
            const batches = Map.groupBy(this.#ledger.renewals(), ({job, consumer}) => `${consumer} ${job.queue}`);
            await Promise.all([...batches.values()].map(batch => this.#renew(batch)));
            this.#renewedAt = now;
        }
    }

    /** @param {import('./held-job.js').Renewal[]} batch */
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
