// Sends the latest progress of one run, at most once per second.

'use strict';

const timers = require('node:timers/promises');
const {isRetriable} = require('../values/errors.js');

const MAX_PROGRESS_BYTES = 256;
const INTERVAL_MS = 1000;
/** A failure's report waits this long for the request in flight. */
const LAST_REQUEST_MS = 1000;

/** @param {string} text */
const fitsAsProgress = text => Buffer.byteLength(text) <= MAX_PROGRESS_BYTES;

class ProgressReporter {
    #held;
    #receiver;
    #context;
    #latest = '';
    /** The cluster forgets the progress if it delivers the job again. */
    #stored = {text: '', deliveries: 0};
    /** @type {Promise<void> | undefined} */
    #inFlight;
    #isRunning = false;
    #hasWarned = false;

    /**
     * @param {import('./held-job.js').HeldJob} held
     * @param {import('./receiver.js').Receiver} receiver
     * @param {{hasEnded: boolean}} context
     */
    constructor(held, receiver, context) {
        this.#held = held;
        this.#receiver = receiver;
        this.#context = context;
    }

    /** @param {string} text */
    set(text) {
        if (!fitsAsProgress(text)) {
            this.#warnOnce(`it has ${Buffer.byteLength(text)} bytes, and the limit is ${MAX_PROGRESS_BYTES}`);
            return;
        }
        this.#latest = text;
        if (!this.#isRunning) {
            this.#isRunning = true;
            void this.#run();
        }
    }

    /** Returns the latest progress, unless it is stored. A canceled handler must not report for the job's next run. */
    get unstored() {
        const isStored = this.#stored.text === this.#latest && this.#stored.deliveries === this.#held.deliveries;
        return this.#isRunning && !isStored && this.#held.ownership === 'owned' ? this.#latest : undefined;
    }

    get isInFlight() {
        return this.#inFlight !== undefined;
    }

    /** A request that ran late would overwrite the progress that the report carries. */
    async awaitRequest() {
        await Promise.race([this.#inFlight, timers.setTimeout(LAST_REQUEST_MS, undefined, {ref: false})]);
    }

    async #run() {
        while (!this.#context.hasEnded && !this.#receiver.hasEnded) {
            const text = this.unstored;
            if (text !== undefined) {
                this.#inFlight = this.#send(text);
                await this.#inFlight;
                this.#inFlight = undefined;
            }
            await timers.setTimeout(INTERVAL_MS, undefined, {ref: false});
        }
    }

    /** @param {string} text */
    async #send(text) {
        const {queue, consumer, id, deliveries} = this.#held;
        const {progressLink, policies} = this.#receiver;
        // Without a reply, either the old or the new text may be stored.
        this.#stored = {text: '', deliveries: 0};
        try {
            if (await progressLink.call('XJOBPROGRESS', queue, policies.group, consumer, id, text)) {
                this.#stored = {text, deliveries};
            }
        } catch (error) {
            if (!isRetriable(error) && error.kind !== 'closed') {
                this.#warnOnce(error.message);
            }
        }
    }

    /** @param {string} cause */
    #warnOnce(cause) {
        if (!this.#hasWarned) {
            this.#hasWarned = true;
            this.#receiver.log.warn(`the progress of ${this.#held} is skipped: ${cause}`);
        }
    }
}

exports.fitsAsProgress = fitsAsProgress;
exports.ProgressReporter = ProgressReporter;
