// Lets asynchronous code wait for a change, like a condition variable.

'use strict';

const LONGEST_TIMER_MS = 2 ** 31 - 1;

class Condition {
    /** @type {Set<{holds: () => boolean, wake: () => void}>} */
    #waiters = new Set();
    #isNotifying = false;

    /**
     * Resolves to whether a predicate holds before the time is up.
     * @param {() => boolean} holds
     * @param {number} mostMs
     * @param {{ref?: boolean}} options whether the wait keeps the process alive
     */
    async wait(holds, mostMs, {ref = true} = {}) {
        if (holds()) {
            return true;
        }
        /** @type {PromiseWithResolvers<void>} */
        const {promise, resolve} = Promise.withResolvers();
        const waiter = {holds, wake: resolve};
        const timer = setTimeout(resolve, Math.max(0, Math.min(mostMs, LONGEST_TIMER_MS)));
        if (!ref) {
            timer.unref();
        }
        this.#waiters.add(waiter);
        await promise;
        clearTimeout(timer);
        this.#waiters.delete(waiter);
        return holds();
    }

    /** The waiters check later, so that the jobs that end together share one report and one read. */
    notify() {
        if (!this.#isNotifying) {
            this.#isNotifying = true;
            setImmediate(() => this.#wakeWaiters());
        }
    }

    #wakeWaiters() {
        this.#isNotifying = false;
        for (const waiter of this.#waiters) {
            if (waiter.holds()) {
                waiter.wake();
            }
        }
    }
}

exports.Condition = Condition;
exports.LONGEST_TIMER_MS = LONGEST_TIMER_MS;
