// Repeats a worker's reads, reports and renewals through outages.

'use strict';

const {DeferredRuns} = require('./deferred-runs.js');
const {LONGEST_TIMER_MS} = require('../values/condition.js');
const {isRetriable} = require('../values/errors.js');
const {Fetcher} = require('./fetcher.js');
const {backOff, Link} = require('../connection/link.js');
const {Outages} = require('./outages.js');
const {QueueOrder} = require('./queue-order.js');
const {Renewer} = require('./renewer.js');
const {Reporter} = require('./reporter.js');
const {Watchdog} = require('./watchdog.js');

/** Closing keeps this much time for deleting the consumers. */
const DELETION_MS = 500;
/** After closing, the worker waits this long for the answers to its last reports. */
const LAST_REPORTS_MS = 60_000;
// An application may exit as soon as a late handler has given back a resource. These limit the waits for that handler
// to return, and for its report.
const RETURN_AT_EXIT_MS = 250;
const REPORT_AT_EXIT_MS = 2000;
/** Only the receiver's own timer keeps the process alive, and only until closing ends. */
const UNREF = {ref: false};

class Receiver {
    hasEnded = false;
    #isReading = false;
    #isClosed = false;
    /** @type {NodeJS.Timeout | undefined} */
    #keepAlive;
    #reads;
    #fetcher;
    #onFailure;

    /**
     * @param {import('./ledger.js').Ledger} ledger
     * @param {import('./policies.js').Policies} policies
     * @param {import('../connection/settings.js').Settings} settings
     * @param {import('./queue-order.js').OrderOptions & import('./watchdog.js').Limits} options
     * @param {(error: Error) => void} onFailure gets each error that is not an outage, unless it reads dead letters
     */
    constructor(ledger, policies, settings, options, onFailure) {
        this.name = `the worker of [${policies.queues.join(', ')}]`;
        this.ledger = ledger;
        this.policies = policies;
        this.log = settings.log;
        this.outages = new Outages(this.name, this.log);
        // No blocked read, large batch, progress or transaction that waits for room may hold up a report or a renewal.
        this.link = new Link(settings, UNREF);
        this.transactions = new Link(settings, UNREF);
        this.progressLink = new Link(settings, UNREF);
        this.#reads = new Link(settings, UNREF);
        this.#fetcher = new Fetcher(this.#reads, ledger, policies, new QueueOrder(policies.queues, options));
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
        if (!this.#isClosed) {
            this.#keepAlive = setInterval(() => {}, LONGEST_TIMER_MS);
        }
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
                if (this.#isClosed && isOver()) {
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
                await backOff(failures, UNREF);
                failures++;
            }
        }
    }

    /** Whether the last read has ended, and all reports and follow-ups are confirmed and announced. */
    get isIdle() {
        return !this.#isReading && this.#areAllReported();
    }

    #areAllReported() {
        const {ledger} = this;
        return !ledger.hasReports && ledger.select(job => job.awaitsFollowUps).length === 0 && ledger.areAllAnnounced;
    }

    #answers() {
        return this.link.answers + this.#reads.answers;
    }

    /**
     * Waits for the last read and reports, and deletes the consumers, until a monotonic time. If a handler still runs,
     * the other loops continue afterwards.
     * @param {number} deadline
     * @param {Set<Receiver>} lateReceivers which it joins for that time
     */
    async finish(deadline, lateReceivers) {
        const {ledger} = this;
        // A canceled handler that has just returned may still be storing its follow-ups.
        const hasLateHandlers = ledger.select(job => job.isActive && job.cancellation !== undefined).length > 0;
        if (await ledger.changed.wait(() => this.isIdle, deadline - DELETION_MS - performance.now())) {
            await this.#deleteConsumersUntil(deadline);
        } else {
            this.log.warn(`${this.name} closes without an answer from the cluster, so its last jobs may run again`);
        }
        ledger.endClosing();
        this.#isClosed = true;
        this.#reads.close();
        if (hasLateHandlers && ledger.needsCluster) {
            lateReceivers.add(this);
            void this.#serveLateHandlers().then(() => lateReceivers.delete(this));
        } else {
            this.#end();
        }
        ledger.select(job => job.awaitsFollowUps).forEach(job => job.run?.announceUnconfirmed());
        await ledger.changed.wait(() => ledger.areAllAnnounced, DELETION_MS);
        clearInterval(this.#keepAlive);
    }

    /** Waits briefly for the reports of the late handlers that have ended, but not for those that still run. */
    async awaitLastReports() {
        const {ledger} = this;
        await ledger.changed.wait(() => this.#haveHandlersEnded(), RETURN_AT_EXIT_MS);
        await ledger.changed.wait(() => this.hasEnded || this.#areAllReported(), REPORT_AT_EXIT_MS);
    }

    #haveHandlersEnded() {
        return this.ledger.select(job => job.isInHandler && job.needsCluster).length === 0;
    }

    async #serveLateHandlers() {
        const {ledger} = this;
        const haveEnded = () => this.#haveHandlersEnded();
        while (!haveEnded()) {
            await ledger.changed.wait(haveEnded, LAST_REPORTS_MS, UNREF);
        }
        if (await ledger.changed.wait(() => !ledger.needsCluster, LAST_REPORTS_MS, UNREF)) {
            await this.#deleteConsumersUntil(performance.now() + DELETION_MS);
        } else {
            this.log.warn(`${this.name} ends without an answer from the cluster, so its last jobs may run again`);
        }
        this.#end();
    }

    #end() {
        this.hasEnded = true;
        this.ledger.abandon();
        this.link.close();
        this.transactions.close();
        this.progressLink.close();
        this.ledger.changed.notify();
    }

    /** @param {number} deadline */
    async #deleteConsumersUntil(deadline) {
        if (this.policies.areKnown) {
            let isDone = false;
            void this.#deleteConsumers().then(() => {
                isDone = true;
                this.ledger.changed.notify();
            });
            await this.ledger.changed.wait(() => isDone, deadline - performance.now());
        }
    }

    async #deleteConsumers() {
        try {
            await this.link.retry(() => this.#fetcher.recover(this.link));
        } catch (error) {
            this.log.warn(`${this.name} could not delete its consumer: ${error.message}`);
        }
    }
}

exports.Receiver = Receiver;
exports.REPORT_AT_EXIT_MS = REPORT_AT_EXIT_MS;
