// Fills a worker's free slots, and recovers the deliveries that were lost with a connection.

'use strict';

/** @import {Ledger} from './ledger.js' */
/** @import {Link} from '../connection/link.js' */
/** @import {Policies} from './policies.js' */
/** @import {QueueOrder} from './queue-order.js' */
const {checked} = require('../connection/connection.js');
const {hasCode} = require('../values/errors.js');
const {parseMessage} = require('../tracked/records.js');
const {PROCESS_BREAKS} = require('./call-breaks.js');
const {HeldJob} = require('./held-job.js');
const {Presence} = require('./presence.js');
const {RELEASE, reportCommand} = require('./report.js');

/** A silent leader is noticed only after this time, so it is shorter than an election timeout. */
const BLOCK_MS = 200;
/** A worker that cannot read still does its other tasks this often. */
const ROUND_MS = 1000;
/** With the read that is then in flight, an idle worker asks for an isolated job once per second. */
const ISOLATED_PAUSE_MS = 950;
/** While an isolated job runs, reads block only this long, so that the next one can follow soon. */
const SHORT_BLOCK_MS = 100;
/** After this, no read under a retired name is still waiting on a node. */
const LATE_READ_MS = 3000;
const PAGE = 1000;

class Fetcher {
    #link;
    #ledger;
    #policies;
    #presence;
    #order;
    #nextRecovery = 0;
    #nextIsolated = 0;

    /** @param {Link} link @param {Ledger} ledger @param {Policies} policies @param {QueueOrder} order */
    constructor(link, ledger, policies, order) {
        this.#link = link;
        this.#ledger = ledger;
        this.#policies = policies;
        this.#presence = new Presence(link, policies);
        this.#order = order;
    }

    async step() {
        const ledger = this.#ledger;
        await this.#policies.refresh();
        if (this.#policies.areOfDeadLetters) {
            await ledger.changed.wait(() => !ledger.hasIsolatedJob || ledger.isClosing, ROUND_MS);
            await ledger.changed.wait(() => ledger.isClosing, this.#nextIsolated - performance.now());
        }
        await ledger.changed.wait(() => this.#canRead() || ledger.isClosing, ROUND_MS);
        if (performance.now() >= this.#nextRecovery && !ledger.isClosing) {
            await this.recover(this.#link);
            this.#nextRecovery = performance.now() + ROUND_MS;
        }
        if (this.#presence.isDue && !ledger.isClosing) {
            await this.#presence.show(ledger.consumer);
        }
        const free = ledger.freeSlots();
        const queues = this.#readableQueues();
        if (free === 0 || queues.length === 0) {
            return;
        }
        const consumer = ledger.beginRead();
        try {
            if (this.#policies.areOfDeadLetters) {
                await this.#readDeadLetter(consumer, queues);
            } else if (performance.now() >= this.#nextIsolated && ledger.acquirePermit()) {
                await this.#readIsolated(() => this.#read(consumer, ['ISOLATED'], queues));
            } else {
                await this.#readBatch(consumer, queues, free);
            }
        } finally {
            ledger.endRead();
        }
    }

    #canRead() {
        return this.#ledger.freeSlots() > 0 && this.#readableQueues().length > 0;
    }

    #readableQueues() {
        const blocked = this.#ledger.blockedQueues();
        return this.#order.queues.filter(queue => !blocked.includes(queue));
    }

    /**
     * A call of onDead may crash the process, so it needs the permit, which a blocking read must not hold.
     * @param {string} consumer
     * @param {string[]} queues
     */
    async #readDeadLetter(consumer, queues) {
        if (!this.#ledger.acquirePermit()) {
            this.#nextIsolated = performance.now() + SHORT_BLOCK_MS;
            return;
        }
        await this.#readIsolated(async () => {
            const now = performance.now();
            const letters = PROCESS_BREAKS.allowsCall(now) ? await this.#read(consumer, ['MAXCOUNT', 1], queues) : [];
            if (letters.length > 0) {
                PROCESS_BREAKS.onCall(now);
            }
            return letters;
        });
    }

    /** @param {() => Promise<HeldJob[]>} read */
    async #readIsolated(read) {
        /** @type {HeldJob[]} */
        let jobs = [];
        try {
            jobs = await read();
        } finally {
            this.#ledger.onIsolatedRead(jobs);
            // A crash isolates several jobs, so after one of them, the next is asked for without this pause.
            if (jobs.length === 0) {
                this.#nextIsolated = performance.now() + ISOLATED_PAUSE_MS;
            }
        }
    }

    /** @param {string} consumer @param {string[]} queues @param {number} most */
    async #readBatch(consumer, queues, most) {
        const blockMs = this.#ledger.hasIsolatedJob ? SHORT_BLOCK_MS : BLOCK_MS;
        const options = ['MAXCOUNT', most, 'BLOCK', blockMs, 'SKIPISOLATED'];
        const jobs = await this.#read(consumer, options, queues);
        this.#ledger.onDelivered(jobs);
    }

    /** @param {string} consumer @param {import('../values/fields.js').Command} options @param {string[]} queues */
    async #read(consumer, options, queues) {
        const streams = [...queues, ...queues.map(() => '>')];
        const command = ['XREADGROUP', 'GROUP', this.#policies.group, consumer, ...options, 'STREAMS', ...streams];
        const [reply] = await this.#link.pipeline([command]);
        if (hasCode(reply, 'UNCERTAIN')) {
            this.#ledger.retire(consumer);
            this.#nextRecovery = 0;
        }
        const jobs = [];
        const counts = new Map();
        for (const [name, messages] of checked(reply) ?? []) {
            const queue = String(name);
            for (const [id, words] of messages) {
                const {jobId, stored} = parseMessage(words);
                const job = new HeldJob(queue, id.toString(), stored, consumer, jobId);
                job.timeout = this.#policies.timeout(queue);
                jobs.push(job);
            }
            counts.set(queue, messages.length);
        }
        if (jobs.length > 0) {
            this.#order.onReply(counts, options.includes('ISOLATED'));
        }
        return jobs;
    }

    /**
     * Releases the unknown jobs of retired names, and deletes the consumers that have no jobs left.
     * @param {Link} link
     */
    async recover(link) {
        for (const [name, retiredAt] of [...this.#ledger.retired]) {
            const held = this.#ledger.select(job => job.consumer === name && job.needsCluster);
            const hasNoRead = this.#ledger.isClosing || performance.now() - retiredAt > LATE_READ_MS;
            const isDone = hasNoRead && held.length === 0;
            const {queues, group} = this.#policies;
            await Promise.all(queues.map(queue => this.#releaseUnknown(link, queue, name, held)));
            if (isDone) {
                await Promise.all(queues.map(queue => link.call('XGROUP', 'DELCONSUMER', queue, group, name)));
                this.#ledger.retired.delete(name);
            }
        }
    }

    /**
     * Reading the consumer's history instead would use up attempts.
     * @param {Link} link
     * @param {string} queue
     * @param {string} name
     * @param {HeldJob[]} held
     */
    async #releaseUnknown(link, queue, name, held) {
        const known = new Set(held.filter(job => job.queue === queue && job.ownership !== 'lost').map(job => job.id));
        const policy = this.#policies.of(queue);
        let ids = ['0'];
        do {
            /** @type {any[][]} */
            const rows = await link.call('XPENDING', queue, policy.group, `(${ids.at(-1)}`, '+', PAGE, name);
            ids = rows.map(row => String(row[0]));
            const unknown = ids.filter(id => !known.has(id));
            if (unknown.length > 0) {
                await link.call(...reportCommand(RELEASE, policy, name, unknown));
            }
        } while (ids.length === PAGE);
    }
}

exports.Fetcher = Fetcher;
