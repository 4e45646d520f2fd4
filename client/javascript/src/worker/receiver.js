// Repeats a worker's reads, reports and renewals through outages.

'use strict';

const {DeferredRuns} = require('./deferred-runs.js');
const {isRetriable} = require('../values/errors.js');
const {Fetcher} = require('./fetcher.js');
const {backOff, Link} = require('../connection/link.js');
const {Outages} = require('./outages.js');
const {Renewer} = require('./renewer.js');
const {Reporter} = require('./reporter.js');
const {Watchdog} = require('./watchdog.js');

/** Closing keeps this much time for deleting the consumers. */
const DELETION_MS = 500;

class Receiver {
    hasEnded = false;
    #isReading = false;
    #reads;
    #fetcher;
    #onFailure;

    /**
     * @param {import('./ledger.js').Ledger} ledger
     * @param {import('./policies.js').Policies} policies
     * @param {import('../connection/settings.js').Settings} settings
     * @param {{rotate: boolean} & import('./watchdog.js').Limits} options
     * @param {(error: Error) => void} onFailure gets each error that is not an outage, unless it reads dead letters
     */
    constructor(ledger, policies, settings, options, onFailure) {
        this.name = `the worker of [${policies.queues.join(', ')}]`;
        this.ledger = ledger;
        this.policies = policies;
        this.log = settings.log;
        this.outages = new Outages(this.name, this.log);
        // No blocked read, large batch, progress or transaction that waits for room may hold up a report or a renewal.
        this.link = new Link(settings);
        this.transactions = new Link(settings);
        this.progressLink = new Link(settings);
        this.#reads = new Link(settings);
        this.#fetcher = new Fetcher(this.#reads, ledger, policies, options.rotate);
        this.watchdog = new Watchdog(ledger, policies, options);
        this.deferredRuns = new DeferredRuns(ledger, this.log);
        this.#onFailure = onFailure;
    }

    /** Rejects if the cluster answers, and a queue is not usable. */
    async start() {
        try {
            await this.policies.refresh();
        } catch (error) {
            if (!isRetriable(error)) {
                throw error;
            }
        }
        this.startLoops();
    }

    startLoops() {
        void this.#readUntilClosing();
        void this.#repeat(new Reporter(this.link, this.ledger, this.policies));
        void this.#repeat(new Renewer(this.link, this.ledger, this.policies));
        void this.#repeat(this.watchdog);
        void this.#repeat(this.deferredRuns);
    }

    async #readUntilClosing() {
        this.#isReading = true;
        await this.#repeat(this.#fetcher, () => this.ledger.isClosing);
        this.#isReading = false;
        this.ledger.changed.notify();
    }

    /** @param {{step: (isOver: () => boolean) => Promise<void>}} loop */
    async #repeat(loop, isOver = () => this.hasEnded) {
        let failures = 0;
        let answersAtFailure = -1;
        while (!isOver()) {
            try {
                await loop.step(isOver);
                // A step that had nothing to send does not end an outage.
                if (this.#answers() !== answersAtFailure) {
                    this.outages.onSuccess(loop);
                }
                failures = 0;
            } catch (error) {
                if (this.hasEnded) {
                    return;
                }
                if (this.policies.areOfDeadLetters) {
                    // The next refresh creates a deleted group again.
                    this.policies.invalidate();
                }
                if (isRetriable(error) || this.policies.areOfDeadLetters) {
                    answersAtFailure = this.#answers();
                    this.outages.onFailure(loop, error);
                } else {
                    this.#onFailure(error);
                }
                await backOff(failures);
                failures++;
            }
        }
    }

    /** Whether the last read has ended, and all reports are confirmed. */
    get isIdle() {
        return !this.#isReading && !this.ledger.has('reporting');
    }

    #answers() {
        return this.link.answers + this.#reads.answers;
    }

    /**
     * Waits for the last read and reports, and deletes the consumers, until a monotonic time.
     * @param {number} deadline
     */
    async finish(deadline) {
        const {changed} = this.ledger;
        const areConfirmed = await changed.wait(() => this.isIdle, deadline - DELETION_MS - performance.now());
        if (!areConfirmed) {
            this.log.warn(`${this.name} closes without an answer from the cluster, so its last jobs may run again`);
        } else if (this.policies.areKnown) {
            const timeout = changed.wait(() => this.hasEnded, deadline - performance.now());
            await Promise.race([this.#deleteConsumers(), timeout]);
        }
        this.hasEnded = true;
        this.ledger.abandon();
        this.link.close();
        this.transactions.close();
        this.progressLink.close();
        this.#reads.close();
        changed.notify();
    }

    async #deleteConsumers() {
        try {
            await this.link.retry(() => this.#fetcher.recover());
        } catch (error) {
            this.log.warn(`${this.name} could not delete its consumer: ${error.message}`);
        }
    }
}

exports.Receiver = Receiver;
