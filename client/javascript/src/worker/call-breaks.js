// Interrupts a long series of calls of onDead, which would otherwise keep the permit from isolated jobs.

'use strict';

const SERIES_MS = 5000;
/** In this time, each worker with a free slot asks for an isolated job. */
const BREAK_MS = 1500;

/** Only the holder of the permit uses it. */
class CallBreaks {
    #seriesEnd = Infinity;
    #breakEnd = -Infinity;

    /** @param {number} now */
    onCall(now) {
        this.#seriesEnd = Math.min(this.#seriesEnd, now + SERIES_MS);
    }

    /** @param {number} now */
    allowsCall(now) {
        if (now >= this.#seriesEnd) {
            this.#seriesEnd = Infinity;
            this.#breakEnd = now + BREAK_MS;
        }
        return now >= this.#breakEnd;
    }
}

exports.PROCESS_BREAKS = new CallBreaks();
