// Tells a handler to stop, and remembers whether it has noticed that.

'use strict';

/** @import {CancelReason} from '../../api.js' */
const {getEventListeners} = require('node:events');

class Cancellation {
    /** The library reads this, because it does not count as noticing. @type {CancelReason | undefined} */
    reason;
    #controller = new AbortController();
    #isSignalTaken = false;
    #isSeen = false;

    /** @param {CancelReason} reason */
    request(reason) {
        this.reason = reason;
        // A listener belongs to the handler, or to a call such as fetch that now rejects.
        this.#isSeen ||= this.#isSignalTaken && getEventListeners(this.#controller.signal, 'abort').length > 0;
        this.#controller.abort();
    }

    notice() {
        this.#isSeen ||= this.reason !== undefined;
        return this.reason;
    }

    takeSignal() {
        const {signal} = this.#controller;
        if (!this.#isSignalTaken) {
            this.#isSignalTaken = true;
            for (const name of ['aborted', 'reason', 'throwIfAborted']) {
                const get = () => {
                    this.notice();
                    return Reflect.get(AbortSignal.prototype, name, signal);
                };
                Object.defineProperty(signal, name, {get, configurable: true});
            }
        }
        return signal;
    }

    /**
     * Taking the signal counts, because nothing shows the use of a signal that is derived from it. It does not count at
     * a time limit, or a job that always ends just after its limit would repeat until it is dead.
     */
    get isNoticed() {
        return this.#isSeen || (this.#isSignalTaken && this.reason !== undefined && this.reason !== 'time-limit');
    }
}

exports.Cancellation = Cancellation;
