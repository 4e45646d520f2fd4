// A worker's requests: reads, reports and renewals.

/** @import {Held, Ledger, Report} from './ledger.js' */
/** @import {Setup} from './setup.js' */
import {checked} from './connection.js';
import {has, isOutage, JobsError} from './errors.js';
import {asMap} from './fields.js';
import {GIVE_BACK, isReadyToStart} from './ledger.js';
import {Link} from './link.js';
import {REFRESH_MS} from './setup.js';

/** After this, no read under a retired name is still waiting on a node. */
const LATE_READ_MS = 3000;
const BLOCK_MS = 1000;
const PAGE = 1000;

export class Receiver {
    group = '';
    #reads;
    #queues;
    #order;
    #rotates;
    #ledger;
    #setup;
    /** @type {Awaited<ReturnType<Setup['policy']>>[]} */
    #policies = [];
    #refreshedAt = -Infinity;
    #renewedAt = 0;
    #nextRecovery = 0;

    /** @param {import('../api.js').Queue[]} queues @param {boolean} rotates @param {Ledger} ledger @param {import('./settings.js').Settings} settings @param {Setup} setup */
    constructor(queues, rotates, ledger, settings, setup) {
        // Neither a blocked read nor a producer's large batch may hold up a report.
        this.link = new Link(settings);
        this.#reads = new Link(settings);
        this.#queues = queues;
        this.#order = [...new Set(queues.map(queue => queue.name))];
        this.#rotates = rotates;
        this.#ledger = ledger;
        this.#setup = setup;
    }

    /** The number of this worker's requests that the cluster has answered. */
    get answers() {
        return this.link.answers + this.#reads.answers;
    }

    async refresh() {
        if (performance.now() - this.#refreshedAt < REFRESH_MS) {
            return;
        }
        // The worker keeps its group if the stream gets another one.
        const policies = await Promise.all(this.#queues.map(queue => this.#setup.policy(queue.name, this.group || queue.group)));
        if (policies.some(policy => policy.group !== policies[0].group)) {
            throw new JobsError(`the groups of ${this.#order.join(', ')} have different names; start a worker for each name`);
        }
        this.group = policies[0].group;
        this.#policies = policies;
        this.#refreshedAt = performance.now();
    }

    /** Fills the free places with one read. */
    async fetch() {
        const ledger = this.#ledger;
        await this.refresh();
        await ledger.wait(() => ledger.freePlaces() || ledger.isClosing, BLOCK_MS);
        if (performance.now() >= this.#nextRecovery && !ledger.isClosing) {
            await this.recover();
            this.#nextRecovery = performance.now() + BLOCK_MS;
        }
        const free = ledger.freePlaces();
        if (free) {
            await this.#read(ledger.beginRead(), free).finally(() => ledger.endRead());
        }
    }

    /** @param {string} consumer @param {number} free */
    async #read(consumer, free) {
        const ledger = this.#ledger;
        const streams = ['STREAMS', ...this.#order, ...this.#order.map(() => '>')];
        const [reply] = await this.#reads.pipeline([['XREADGROUP', 'GROUP', this.group, consumer, 'MAXCOUNT', free, 'BLOCK', BLOCK_MS, ...streams]]);
        if (has(reply, 'UNCERTAIN')) {
            ledger.retire(consumer);
            this.#nextRecovery = 0;
        }
        for (const [name, messages] of checked(reply) ?? []) {
            const queue = String(name);
            for (const [id, words] of messages) {
                ledger.onDelivered(queue, id.toString(), asMap(words), consumer);
            }
            if (this.#rotates) {
                this.#order.push(...this.#order.splice(0, this.#order.indexOf(queue) + 1));
            }
        }
    }

    /** Gives back the jobs of retired names that the worker does not know, and deletes the consumers that have none left. */
    async recover() {
        for (const [name, since] of [...this.#ledger.retired]) {
            const held = this.#ledger.select(job => job.consumer === name);
            const isDone = !held.length && (this.#ledger.isClosing || performance.now() - since > LATE_READ_MS);
            for (const {queue} of this.#policies) {
                await this.#giveBackUnknown(queue, name, new Set(held.filter(job => job.isOwned && job.queue === queue).map(job => job.id)));
                if (isDone) {
                    await this.#reads.call('XGROUP', 'DELCONSUMER', queue, this.group, name);
                }
            }
            if (isDone) {
                this.#ledger.retired.delete(name);
            }
        }
    }

    /** Reading the consumer's history instead would use up attempts. @param {string} queue @param {string} name @param {Set<string>} known */
    async #giveBackUnknown(queue, name, known) {
        let ids = ['0'];
        do {
            ids = (await this.#reads.call('XPENDING', queue, this.group, `(${ids.at(-1)}`, '+', PAGE, name)).map((/** @type {any[]} */ row) => String(row[0]));
            const unknown = ids.filter(id => !known.has(id));
            if (unknown.length) {
                await this.#reads.call(...this.#command(queue, name, GIVE_BACK, unknown));
            }
        } while (ids.length === PAGE);
    }

    /** @param {string} queue @param {string} consumer @param {Report} options @param {string[]} ids */
    #command(queue, consumer, options, ids) {
        if (options.length) {
            return ['XNACK', queue, this.group, ...options, 'IFOWNER', consumer, 'IDS', ids.length, ...ids];
        }
        // Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
        const isLimited = this.#policies.some(policy => policy.queue === queue && policy.isLimited);
        return ['XACK', queue, this.group, ...isLimited ? ['IFOWNER', consumer] : [], ...ids];
    }

    /** Sends the acknowledgments and failures that are not confirmed yet. */
    async report() {
        const ledger = this.#ledger;
        const reports = ledger.reports().slice(0, PAGE);
        const batches = [...Map.groupBy(reports, ({job, consumer, options}) => JSON.stringify([job.queue, consumer, options])).values()];
        try {
            const replies = await this.link.pipeline(batches.map(batch => this.#command(batch[0].job.queue, batch[0].consumer, batch[0].options, batch.map(({job}) => job.id))));
            batches.forEach((batch, i) => {
                if (!isOutage(replies[i])) {
                    batch.forEach(({job}) => ledger.onConfirmed(job));
                } else if (has(replies[i], 'UNCERTAIN')) {
                    ledger.retire(batch[0].consumer);
                }
            });
            replies.forEach(checked);
        } catch (error) {
            ledger.setUnconfirmedReports(!has(error, 'OOM')); // If the table is full, only reading on can empty it.
            throw error;
        }
        ledger.setUnconfirmedReports(false);
    }

    /** Renews the jobs if that is due within this time. @param {number} tickMs */
    async renew(tickMs) {
        const ledger = this.#ledger;
        const now = performance.now();
        if (now + tickMs < this.#renewedAt + Math.min(1000, ...this.#policies.map(policy => policy.timeout / 3)) && !ledger.select(isReadyToStart).length) {
            return;
        }
        const batches = Map.groupBy(ledger.select(job => job.isOwned && !job.run?.isStuck), job => `${job.consumer} ${job.queue}`);
        await Promise.all([...batches.values()].map(jobs => this.#renewBatch(jobs)));
        this.#renewedAt = now;
    }

    /** @param {Held[]} jobs */
    async #renewBatch(jobs) {
        const [{queue, consumer}] = jobs;
        const results = jobs.map(job => this.#ledger.beginRenewal(job));
        const owned = new Set((await this.link.call('XCLAIM', queue, this.group, consumer, 0, ...jobs.map(job => job.id), 'JUSTID', 'IFOWNER', consumer)).map(String));
        jobs.forEach(({id}, i) => {
            if (results[i](owned.has(id))) {
                this.link.settings.log.warn(`this worker has lost job ${id} of '${queue}', and cancels its handler`);
            }
        });
    }

    close() {
        this.link.close();
        this.#reads.close();
    }
}
