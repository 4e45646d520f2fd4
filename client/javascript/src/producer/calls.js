// The sends and cancellations in flight, which closing waits for.

'use strict';

const {LONGEST_TIMER_MS} = require('../values/condition.js');

class Calls {
    /** @type {Set<Promise<unknown>>} */
    #inFlight = new Set();

    /** @template T @param {Promise<T>} call */
    async track(call) {
        this.#inFlight.add(call);
        try {
            return await call;
        } finally {
            this.#inFlight.delete(call);
        }
    }

    /**
     * Waits only for the calls that have begun, because a busy sender would never let it end.
     * @param {number} mostMs
     */
    async wait(mostMs) {
        const timeout = Promise.withResolvers();
        const timer = setTimeout(timeout.resolve, Math.max(0, Math.min(mostMs, LONGEST_TIMER_MS)));
        await Promise.race([Promise.allSettled(this.#inFlight), timeout.promise]);
        clearTimeout(timer);
    }
}

exports.Calls = Calls;
