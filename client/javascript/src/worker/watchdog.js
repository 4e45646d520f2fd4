// Cancels the handlers whose time is over, and fails the jobs of those that hang. It does no I/O, so a silent node does
// not delay it.

'use strict';

const {setTimeout: sleep} = require('node:timers/promises');
const {JobsError} = require('../values/errors.js');
const {TICK_MS} = require('./renewer.js');

/** @typedef {{concurrency: number, failWhenHung: boolean, gracePeriod: number}} Limits */

class Watchdog {
    hasGivenUp = false;
    #ledger;
    #policies;
    #limits;
    #tickedAt = performance.now();
    #resumedAt = this.#tickedAt;
    #usableAt = this.#tickedAt;

    /**
     * @param {import('./ledger.js').Ledger} ledger
     * @param {import('./policies.js').Policies} policies
     * @param {Limits} limits
     */
    constructor(ledger, policies, limits) {
        this.#ledger = ledger;
        this.#policies = policies;
        this.#limits = limits;
    }

    async step() {
        await sleep(TICK_MS, null, {ref: false});
        this.#ledger.enforceTimeLimits();
        for (const job of this.#ledger.hungTooLong(each => this.#policies.longestHang(each))) {
            job.run?.failAsHung();
        }
        if (this.#policies.haveLimits) {
            this.#expire();
        }
        if (this.#limits.failWhenHung) {
            this.#checkSlots();
        }
    }

    /** After a blocked event loop, the jobs may still be owned, so a renewal gets its chance first. */
    #expire() {
        const now = performance.now();
        const interval = this.#policies.renewalInterval;
        if (now - this.#tickedAt > interval) {
            this.#resumedAt = now;
        }
        this.#tickedAt = now;
        if (now - this.#resumedAt >= interval) {
            this.#ledger.expire(job => this.#policies.expiry(job));
        }
    }

    #checkSlots() {
        if (this.#ledger.inState('hung').length < this.#limits.concurrency || this.#ledger.isClosing) {
            this.#usableAt = performance.now();
        } else if (performance.now() - this.#usableAt >= this.#limits.gracePeriod) {
            this.hasGivenUp = true;
            throw new JobsError('handlers that ignore their time limit hold every slot; restart the process');
        }
    }
}

exports.Watchdog = Watchdog;
