// One call of wait. It decides when its job is polled and when the wait ends, and does no I/O.

'use strict';

/** @import {JobRecord} from './job-record.js' */
// Unlike the global ones, these timers still end a wait after a test has installed fake ones.
const {clearTimeout, setTimeout} = require('node:timers');
const {LONGEST_TIMER_MS} = require('../values/condition.js');
const {isRetriable} = require('../values/errors.js');
const {UNFINISHED} = require('./states.js');

const SHORTEST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 1000;
/** The pause between two polls is this share of the time since the call. */
const PAUSE_SHARE = 0.1;

class Waiter {
    dueAt = 0;
    pause = SHORTEST_PAUSE_MS;
    /** @type {JobRecord | undefined} */
    last;
    /** What a timeout tells besides the state. @type {string | undefined} */
    problem;
    /** Whether a poll has found that the job has ended, so that a full record must decide. */
    needsContent = false;
    onEnd = () => {};
    #startedAt = performance.now();
    /** @type {PromiseWithResolvers<JobRecord | undefined>} */
    #end = Promise.withResolvers();
    /** @type {NodeJS.Timeout | undefined} */
    #timer;

    /**
     * @param {{queue: string, watch: (waiter: Waiter) => void}} store
     * @param {string} reference
     * @param {number} timeout
     */
    constructor(store, reference, timeout) {
        this.store = store;
        this.reference = reference;
        this.timeout = timeout;
        this.deadline = this.#startedAt + timeout;
    }

    /**
     * Resolves to the record of the ended job, or to nothing after the timeout.
     * @param {AbortSignal} [signal]
     */
    async run(signal) {
        // Node.js warns of a leak if many waits listen to the same signal.
        const ownSignal = signal && AbortSignal.any([signal]);
        const abort = () => this.fail(signal?.reason);
        ownSignal?.throwIfAborted();
        ownSignal?.addEventListener('abort', abort);
        try {
            this.store.watch(this);
            return await this.#end.promise;
        } finally {
            ownSignal?.removeEventListener('abort', abort);
            clearTimeout(this.#timer);
            this.onEnd();
        }
    }

    /**
     * @param {number} delay
     * @param {number} grace which gets a second timer, so that a blocked event loop does not use it up with the delay
     */
    giveUpIn(delay, grace = 0) {
        const rest = Math.max(0, delay - LONGEST_TIMER_MS) + grace;
        const onTime = () => (rest > 0 ? this.giveUpIn(rest) : this.#end.resolve(undefined));
        this.#timer = setTimeout(onTime, Math.min(delay, LONGEST_TIMER_MS));
    }

    /** @param {unknown} error */
    fail(error) {
        this.#end.reject(error);
    }

    /** @param {JobRecord} record @param {number} askedAt */
    onRecord(record, askedAt) {
        const hasEnded = !UNFINISHED.includes(record.state);
        this.reference = record.reference;
        this.last = record;
        this.problem = undefined;
        this.needsContent = hasEnded && record.position !== undefined && !record.content;
        if (this.needsContent) {
            this.dueAt = 0;
        } else if (hasEnded) {
            this.#end.resolve(record);
        } else if (askedAt >= this.deadline) {
            this.#end.resolve(undefined);
        } else {
            this.#schedule(askedAt);
        }
    }

    /** @param {Error} error @param {number} askedAt */
    onError(error, askedAt) {
        if (isRetriable(error)) {
            this.problem = `the last error was: ${error.message}`;
            this.#schedule(askedAt);
        } else {
            this.fail(error);
        }
    }

    /** @param {number} askedAt */
    #schedule(askedAt) {
        const pause = Math.max(SHORTEST_PAUSE_MS, PAUSE_SHARE * (askedAt - this.#startedAt));
        this.pause = Math.min(pause, LONGEST_PAUSE_MS);
        this.dueAt = Math.min(askedAt + this.pause, this.deadline);
    }

    /**
     * A backlog stretches all pauses by one factor, so that a new wait stays fast. A first poll goes first.
     * @param {number} now
     */
    urgency(now) {
        return this.dueAt === 0 ? Number.MAX_VALUE : (now - this.dueAt) / this.pause;
    }
}

exports.Waiter = Waiter;
