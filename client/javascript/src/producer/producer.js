// Adds each job once, under one of a few IDMP producer names.

'use strict';

/** @import {Command, NewJob} from '../values/fields.js' */
/** @import {Link} from '../connection/link.js' */
/** @import {Setup} from '../setup/setup.js' */
const {Calls} = require('./calls.js');
const {checked} = require('../connection/connection.js');
const {hasCode, SendError} = require('../values/errors.js');
const {addCommand, addedId, streamOf} = require('../values/fields.js');
const {REQUEST_BYTES, safeRepeatMs, sizeOf} = require('./limits.js');
const {newName, nextId, ProducerNames} = require('./producer-names.js');
const {missing} = require('../setup/queue-command.js');
const {Send} = require('./send.js');
const {SendPipeline} = require('./send-pipeline.js');
const {Warnings} = require('./warnings.js');

const MAX_POOLS = 10_000;

/** As many jobs of sendAll from a position as fit into one request. */
class Batch {
    /** The number of jobs that an attempt without a reply may have added. */
    uncertain = 0;
    #name;
    #jobs;
    #start;
    /** @type {Command[]} */
    #commands = [];
    #safeRepeatMs = 0;
    #safeUntil = Infinity;

    /** @param {import('./producer-names.js').ProducerName} name @param {NewJob[]} jobs @param {number} start */
    constructor(name, jobs, start) {
        this.#name = name;
        this.#jobs = jobs;
        this.#start = start;
    }

    /** @param {Producer} producer */
    async attempt(producer) {
        const {link, setup} = producer;
        const first = this.#jobs[0];
        if (this.#commands.length === 0) {
            const config = await setup.checked(first.queue, first.time !== undefined);
            this.#choose(config);
        }
        const sentAt = performance.now();
        try {
            const replies = await this.#send(link);
            if (replies[0] === null) {
                throw missing(streamOf(first), first.queue);
            }
            return replies.map((reply, i) => addedId(this.#jobs[this.#start + i], checked(reply)));
        } catch (error) {
            if (hasCode(error, 'UNCERTAIN') && this.uncertain === 0) {
                this.uncertain = this.#commands.length;
                this.#safeUntil = sentAt + this.#safeRepeatMs;
            }
            throw error;
        }
    }

    /** @param {Record<string, any>} config */
    #choose(config) {
        this.#safeRepeatMs = safeRepeatMs(config);
        let size = 0;
        for (const job of this.#jobs.slice(this.#start, this.#start + config['idmp-maxsize'])) {
            size += sizeOf(job);
            if (this.#commands.length > 0 && size > REQUEST_BYTES) {
                return;
            }
            this.#commands.push(addCommand(job, ...nextId(this.#name)));
        }
    }

    /** @param {Link} link */
    #send(link) {
        if (this.#commands.length === 1) {
            return link.pipeline(this.#commands, this.#safeUntil);
        }
        return link.transaction(this.#commands, this.#safeUntil);
    }
}

class Producer {
    calls = new Calls();
    /** @type {Map<string, ProducerNames>} */
    #pools = new Map();
    /** The error of the last failed search for the leader, until a call succeeds. @type {Error | undefined} */
    outage;

    /** @param {Link} link @param {Setup} setup */
    constructor(link, setup) {
        this.link = link;
        this.setup = setup;
        this.warnings = new Warnings(link, setup);
    }

    /**
     * The jobs all go to one stream. Only a single job can have a deduplication ID.
     * @param {NewJob[]} jobs
     * @param {string} [deduplicationId]
     */
    async send(jobs, deduplicationId) {
        const ids = jobs.length === 1 ? [await this.#sendOne(jobs[0], deduplicationId)] : await this.#sendBatches(jobs);
        await this.warnings.onAdded(jobs);
        return ids;
    }

    /** @param {NewJob} job @param {string} [deduplicationId] */
    #sendOne(job, deduplicationId) {
        const send = new Send(job, deduplicationId, performance.now() + this.link.settings.timeout);
        this.#pool(job, deduplicationId !== undefined).share(send);
        return send.result.promise;
    }

    /** @param {NewJob[]} jobs */
    async #sendBatches(jobs) {
        /** @type {string[]} */
        const ids = [];
        while (ids.length < jobs.length) {
            const calledAt = performance.now();
            const names = this.#pool(jobs[0], false);
            const name = await names.take();
            // The wait for a name counts only while no other call succeeds.
            const deadline = Math.max(calledAt, names.lastSuccess) + this.link.settings.timeout;
            const batch = new Batch(name, jobs, ids.length);
            try {
                const added = await this.link.retry(() => this.#attempt(batch, deadline), {deadline});
                ids.push(...added);
                names.lastSuccess = performance.now();
            } catch (error) {
                throw new SendError(error, ids, batch.uncertain);
            } finally {
                // A silent node may run the old request later, and the stream must then still know its IDs.
                names.put(batch.uncertain > 0 ? newName() : name);
            }
        }
        return ids;
    }

    /**
     * The cluster can refuse one stream, or only its deduplication IDs or tracked jobs. Those calls must not hold up
     * others.
     * @param {NewJob} job
     * @param {boolean} isOnce
     */
    #pool(job, isOnce) {
        const key = `${isOnce} ${job.submission !== undefined} ${streamOf(job)}`;
        return this.#pools.get(key) ?? this.#newPool(key);
    }

    /** @param {string} key */
    #newPool(key) {
        if (this.#pools.size >= MAX_POOLS) {
            this.#pools.clear();
        }
        /** @type {ProducerNames} */
        const names = new ProducerNames((name, sends) => void new SendPipeline(this, names, name, sends).run());
        this.#pools.set(key, names);
        return names;
    }

    /** @param {Batch} batch @param {number} deadline */
    async #attempt(batch, deadline) {
        if (this.outage && performance.now() > deadline) {
            throw this.outage;
        }
        try {
            const ids = await batch.attempt(this);
            this.outage = undefined;
            return ids;
        } catch (error) {
            if (hasCode(error, 'NOLEADER')) {
                this.outage = error;
            }
            throw error;
        }
    }
}

exports.Producer = Producer;
