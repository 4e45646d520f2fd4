// Keeps a worker in the list of `workers` of all its queues, also while it has no free slot or serves only one of them.

'use strict';

const INTERVAL_MS = 10_000;
/** No message follows this ID, so reading the consumer's history from it delivers nothing, and uses no attempt. */
const END_OF_HISTORY = '18446744073709551615-0';

class Presence {
    #link;
    #policies;
    #shownAt = performance.now();

    /** @param {import('../connection/link.js').Link} link @param {import('./policies.js').Policies} policies */
    constructor(link, policies) {
        this.#link = link;
        this.#policies = policies;
    }

    get isDue() {
        return performance.now() - this.#shownAt >= INTERVAL_MS && !this.#policies.areOfDeadLetters;
    }

    /** @param {string} consumer */
    async show(consumer) {
        const {group, queues} = this.#policies;
        const streams = [...queues, ...queues.map(() => END_OF_HISTORY)];
        this.#shownAt = performance.now();
        try {
            await this.#link.call('XREADGROUP', 'GROUP', group, consumer, 'STREAMS', ...streams);
        } catch {
            // The worker's reads and renewals report an outage or a refusal.
        }
    }
}

exports.Presence = Presence;
