// Remembers the queues that are declared at their first use.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {isDeepStrictEqual} = require('node:util');

/** @typedef {(queue: string, options: QueueOptions) => Promise<void>} Declare */

class LazyQueues {
    /** The options of each group that has yet to be declared. @type {Map<string, QueueOptions[]>} */
    #waiting = new Map();
    /** Concurrent uses share one attempt. @type {Map<string, Promise<void>>} */
    #attempts = new Map();
    #declare;

    /** @param {Declare} declare */
    constructor(declare) {
        this.#declare = declare;
    }

    /**
     * As with an immediate declaration, a group gets the first options, but later ones can add tracking or update it.
     * @param {string} queue
     * @param {QueueOptions} options
     */
    add(queue, options) {
        const groups = this.#waiting.get(queue) ?? [];
        const earlier = groups.filter(each => each.group === options.group);
        const isRedundant = options.update
            ? isDeepStrictEqual(earlier.at(-1), {...options})
            : earlier.some(each => each.tracked || !options.tracked);
        if (!isRedundant) {
            groups.push({...options});
        }
        this.#waiting.set(queue, groups);
    }

    /** @param {string} queue */
    has(queue) {
        return this.#waiting.has(queue);
    }

    /**
     * Makes one attempt, if the queue still needs one.
     * @param {string} queue
     * @param {Declare} declare which may use another link than the client's
     */
    async declare(queue, declare = this.#declare) {
        const groups = this.#waiting.get(queue);
        if (groups && !this.#attempts.has(queue)) {
            this.#attempts.set(queue, this.#attempt(queue, groups, declare));
        }
        await this.#attempts.get(queue);
    }

    /** @param {string} queue @param {QueueOptions[]} groups @param {Declare} declare */
    async #attempt(queue, groups, declare) {
        try {
            for (const options of groups) {
                await declare(queue, options);
            }
            this.#waiting.delete(queue);
        } finally {
            this.#attempts.delete(queue);
        }
    }
}

exports.LazyQueues = LazyQueues;
