// The policies of a worker's queues.

/** @import {Policy, Setup} from './setup.js' */
import {JobsError} from './errors.js';
import {REFRESH_MS} from './setup.js';

const RENEWAL_MS = 1000;
const RENEWALS_PER_TIMEOUT = 3;

export class Policies {
    group = '';
    renewalInterval = RENEWAL_MS;
    /** @type {Map<string, Policy>} */
    #byQueue = new Map();
    #readAt = -Infinity;
    #setup;
    #queues;

    /** @param {Setup} setup @param {import('../api.js').Queue[]} queues */
    constructor(setup, queues) {
        this.#setup = setup;
        this.#queues = queues;
        this.queues = [...new Set(queues.map(queue => queue.name))];
    }

    get areKnown() {
        return this.#byQueue.size > 0;
    }

    /** @param {string} queue */
    of(queue) {
        return /** @type {Policy} */ (this.#byQueue.get(queue));
    }

    async refresh() {
        if (performance.now() - this.#readAt < REFRESH_MS) {
            return;
        }
        // The worker keeps its group if the stream gets another one.
        const requests = this.#queues.map(queue => this.#setup.policy(queue.name, this.group || queue.group));
        const policies = await Promise.all(requests);
        if (policies.some(policy => policy.group !== policies[0].group)) {
            const names = this.queues.join(', ');
            throw new JobsError(`the groups of ${names} have different names; start a worker for each name`);
        }
        const shortestTimeout = Math.min(...policies.map(policy => policy.timeout));
        this.renewalInterval = Math.min(RENEWAL_MS, shortestTimeout / RENEWALS_PER_TIMEOUT);
        this.group = policies[0].group;
        this.#byQueue = new Map(policies.map(policy => [policy.queue, policy]));
        this.#readAt = performance.now();
    }
}
