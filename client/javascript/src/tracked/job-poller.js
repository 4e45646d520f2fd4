// Polls for all waits of a client, with one pipeline at a time.

'use strict';

/** @import {Waiter} from './waiter.js' */
const {Condition} = require('../values/condition.js');
const {clientClosed, isRetriable} = require('../values/errors.js');
const {lookUp} = require('./cluster-store.js');
const {DueWaits} = require('./due-waits.js');
const {find, MAX_RECORDS} = require('./job-store.js');

const POLLS_PER_MS = 2;
/** A dead job's record can have 1 MiB. */
const MAX_FULL_RECORDS = 16;
/** The poll at a wait's deadline has this long for its answer. */
const LAST_ANSWER_MS = 1000;
const OUTAGE_PAUSE_MS = 100;

class JobPoller {
    #link;
    #lazyQueues;
    /** @type {Set<Waiter>} */
    #waiters = new Set();
    // These have the waits that no request is asking for, by the kind of record that they need.
    #brief = new DueWaits();
    #full = new DueWaits();
    #changed = new Condition();
    #throttledUntil = 0;
    #pausedUntil = 0;
    #isRunning = false;
    #isClosed = false;

    /**
     * @param {import('../connection/link.js').Link} link which nothing else uses
     * @param {import('../setup/lazy-queues.js').LazyQueues} lazyQueues
     */
    constructor(link, lazyQueues) {
        this.#link = link;
        this.#lazyQueues = lazyQueues;
    }

    /** @param {Waiter} waiter */
    add(waiter) {
        if (this.#isClosed) {
            throw clientClosed();
        }
        waiter.giveUpIn(waiter.timeout, LAST_ANSWER_MS);
        waiter.onEnd = () => {
            this.#waiters.delete(waiter);
            this.#brief.delete(waiter);
            this.#full.delete(waiter);
            this.#changed.notify();
        };
        this.#waiters.add(waiter);
        this.#brief.add(waiter);
        this.#changed.notify();
        if (!this.#isRunning) {
            void this.#run();
        }
    }

    close() {
        this.#isClosed = true;
        this.#waiters.forEach(waiter => waiter.fail(clientClosed()));
        this.#link.close();
    }

    async #run() {
        this.#isRunning = true;
        while (this.#waiters.size > 0) {
            const next = this.#nextPoll();
            const now = performance.now();
            if (next > now) {
                await this.#changed.wait(() => this.#nextPoll() !== next, next - now);
            } else {
                await this.#poll(now);
            }
        }
        this.#isRunning = false;
    }

    /** Full records are not throttled, or the polls would find ended jobs faster than their results are read. */
    #nextPoll() {
        const earliest = Math.min(this.#full.nextDueAt, Math.max(this.#brief.nextDueAt, this.#throttledUntil));
        return Math.max(earliest, this.#pausedUntil);
    }

    /** @param {number} now */
    async #poll(now) {
        const brief = now >= this.#throttledUntil ? this.#brief.take(MAX_RECORDS, now) : [];
        const full = this.#full.take(MAX_FULL_RECORDS, now);
        this.#throttledUntil = Math.max(this.#throttledUntil, now + brief.length / POLLS_PER_MS);
        const batches = Map.groupBy([...full, ...brief], waiter => `${waiter.needsContent} ${waiter.store.queue}`);
        await Promise.all([...batches.values()].map(batch => this.#ask(batch, now)));
        for (const waiter of [...full, ...brief]) {
            if (this.#waiters.has(waiter)) {
                (waiter.needsContent ? this.#full : this.#brief).add(waiter);
            }
        }
    }

    /** @param {Waiter[]} batch @param {number} now */
    async #ask(batch, now) {
        const {store, needsContent} = batch[0];
        const references = batch.map(waiter => waiter.reference);
        try {
            await this.#lazyQueues.declare(store.queue);
            const records = await find(references, each => lookUp(this.#link, store.queue, each, needsContent));
            batch.forEach((waiter, i) => waiter.onRecord(records[i], now));
        } catch (error) {
            batch.forEach(waiter => waiter.onError(error, now));
            if (isRetriable(error)) {
                this.#pausedUntil = performance.now() + OUTAGE_PAUSE_MS;
            }
        }
    }
}

exports.JobPoller = JobPoller;
