// How long the leader may be silent. It grows, so that a large job gets through a slow link.

'use strict';

const USUAL_MS = 3000;
const LONGEST_MS = 60_000;
/** Without a slow request for this long, the usual time applies again. */
const MEMORY_MS = 60_000;

class Patience {
    #lengthened = USUAL_MS;
    #lastSlow = -Infinity;

    /** @param {number} now */
    at(now) {
        return now - this.#lastSlow < MEMORY_MS ? this.#lengthened : USUAL_MS;
    }

    /**
     * A request that had this much time has needed more than the usual time.
     * @param {number} granted
     * @param {boolean} hasTimedOut
     */
    onSlow(granted, hasTimedOut) {
        const now = performance.now();
        const needed = hasTimedOut ? Math.min(LONGEST_MS, 2 * granted) : granted;
        this.#lengthened = Math.max(this.at(now), needed);
        this.#lastSlow = now;
    }
}

exports.Patience = Patience;
exports.USUAL_MS = USUAL_MS;
