// Tells a run what has become of its report.

'use strict';

/**
 * `lost` means that the report has certainly had no effect.
 * @typedef {'confirmed' | 'lost' | 'unknown'} Answer
 */

/** A run needs one only if it logs its end, or calls onResult. */
class Confirmation {
    /** The number of the failed attempt, or 0 while that is unknown. */
    attempt = 0;
    /** Whether a transmission of the report got no reply. */
    isUncertain = false;
    /** @type {Answer | undefined} */
    answer;
    /** @type {PromiseWithResolvers<void>} */
    #settled = Promise.withResolvers();
    settled = this.#settled.promise;

    /** @param {boolean} wantsAttempt whether the run logs a failure */
    constructor(wantsAttempt) {
        this.wantsAttempt = wantsAttempt;
    }

    /**
     * A repeat also has no effect if the first transmission has had it.
     * @param {boolean} hasEffect
     */
    onReply(hasEffect) {
        if (hasEffect) {
            this.settle('confirmed');
        } else {
            this.settle(this.isUncertain ? 'unknown' : 'lost');
        }
    }

    /**
     * The first answer stays.
     * @param {Answer} answer
     */
    settle(answer) {
        this.answer ??= answer;
        this.#settled.resolve();
    }
}

exports.Confirmation = Confirmation;
