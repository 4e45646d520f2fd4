// The policies of a worker's queues.

'use strict';

/** @import {Policy, Setup} from '../setup/setup.js' */
const {JobsError} = require('../values/errors.js');
const {REFRESH_MS} = require('../setup/setup.js');
const {DeadLetterGroups} = require('./dead-letter-groups.js');

const RENEWAL_MS = 1000;
const RENEWALS_PER_TIMEOUT = 3;

/** @param {Policy} policy @param {number} attempt */
function timeoutOf({timeout, backoff}, attempt) {
    const doubled = timeout * 2 ** (attempt - 1);
    return Math.max(timeout, Math.min(doubled, backoff));
}

class Policies {
    group = '';
    haveLimits = false;
    renewalInterval = RENEWAL_MS;
    /** @type {Map<string, Policy>} */
    #byQueue = new Map();
    #readAt = -Infinity;
    #setup;
    #queues;
    #beforeFirstRead;

    /**
     * @param {Setup | DeadLetterGroups} setup
     * @param {{name: string, group?: string}[]} queues
     * @param {(policies: Policy[]) => Promise<Policy[]>} beforeFirstRead is repeated until it succeeds
     */
    constructor(setup, queues, beforeFirstRead) {
        this.#beforeFirstRead = beforeFirstRead;
        this.#setup = setup;
        this.areOfDeadLetters = setup instanceof DeadLetterGroups;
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

    /**
     * Returns the shortest time after which a delivery of this queue can expire.
     * @param {string} queue
     */
    timeout(queue) {
        return this.of(queue).timeout;
    }

    /**
     * Returns for how long a handler may run without a renewal. Under a limit, that is its attempt's timeout.
     * @param {import('./held-job.js').HeldJob} job
     */
    expiry(job) {
        const policy = this.of(job.queue);
        return policy.isLimited ? timeoutOf(policy, job.attempt) : Infinity;
    }

    /**
     * Returns for how long a handler may hang. Its job fails just before it would time out without renewals.
     * @param {import('./held-job.js').HeldJob} job
     */
    longestHang(job) {
        return timeoutOf(this.of(job.queue), job.attempt) - this.renewalInterval;
    }

    /** Makes the next refresh ask the cluster. */
    invalidate() {
        this.#readAt = -Infinity;
    }

    async refresh() {
        if (performance.now() - this.#readAt < REFRESH_MS) {
            return;
        }
        // The worker keeps its group if the stream gets another one.
        const requests = this.#queues.map(queue => this.#setup.policy(queue.name, this.group || queue.group));
        let policies = await Promise.all(requests);
        if (policies.some(policy => policy.group !== policies[0].group)) {
            const names = this.queues.join(', ');
            throw new JobsError(`the groups of ${names} have different names; start a worker for each name`);
        }
        if (!this.areKnown) {
            policies = await this.#beforeFirstRead(policies);
        }
        const shortestTimeout = Math.min(...policies.map(policy => policy.timeout));
        this.renewalInterval = Math.min(RENEWAL_MS, shortestTimeout / RENEWALS_PER_TIMEOUT);
        this.group = policies[0].group;
        this.#byQueue = new Map(policies.map(policy => [policy.queue, policy]));
        this.haveLimits = policies.some(policy => policy.isLimited);
        this.#readAt = performance.now();
    }
}

exports.Policies = Policies;
exports.timeoutOf = timeoutOf;
