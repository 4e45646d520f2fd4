// Sends the latest progress of one run, at most once per second.

'use strict';

const timers = require('node:timers/promises');
const {isRetriable} = require('../values/errors.js');
const {isUnsupported} = require('../setup/remedies.js');

const MAX_PROGRESS_BYTES = 256;
const INTERVAL_MS = 1000;

/** @param {string} text */
const fitsAsProgress = text => Buffer.byteLength(text) <= MAX_PROGRESS_BYTES;

class ProgressReporter {
    #held;
    #receiver;
    #context;
    #latest = '';
    /** The cluster forgets the progress if it delivers the job again. */
    #stored = {text: '', deliveries: 0};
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

    async #run() {
        while (!this.#context.hasEnded && !this.#receiver.hasEnded) {
            const isStored = this.#stored.text === this.#latest && this.#stored.deliveries === this.#held.deliveries;
            // A canceled handler must not report for the job's next run.
            if (!isStored && this.#held.ownership === 'owned') {
                await this.#send(this.#latest);
            }
            await timers.setTimeout(INTERVAL_MS, undefined, {ref: false});
        }
    }

    /** @param {string} text */
    async #send(text) {
        const {queue, consumer, id, deliveries} = this.#held;
        const {progressLink, policies} = this.#receiver;
        try {
            if (await progressLink.call('XJOBPROGRESS', queue, policies.group, consumer, id, text)) {
                this.#stored = {text, deliveries};
            }
        } catch (error) {
            if (!isRetriable(error) && !isUnsupported(error) && error.kind !== 'closed') {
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
