// Remembers the queues that are declared at their first use.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {isDeepStrictEqual} = require('node:util');

/** @typedef {(queue: string, options: QueueOptions) => Promise<void>} Declare */

class LazyQueues {
    /** The pending declarations of each queue. @type {Map<string, QueueOptions[]>} */
    #waiting = new Map();
    /** Concurrent uses share one attempt. @type {Map<string, Promise<void>>} */
    #attempts = new Map();
    #declare;

    /** @param {Declare} declare */
    constructor(declare) {
        this.#declare = declare;
    }

    /**
     * Only a repeat is dropped, because any other declaration may add a guarantee or conflict with one.
     * @param {string} queue
     * @param {QueueOptions} options
     */
    add(queue, options) {
        const pending = this.#waiting.getOrInsert(queue, []);
        const earlier = options.update ? pending.slice(-1) : pending;
        if (!earlier.some(each => isDeepStrictEqual(each, {...options}))) {
            pending.push({...options});
        }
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
        const pending = this.#waiting.get(queue);
        if (pending && !this.#attempts.has(queue)) {
            this.#attempts.set(queue, this.#attempt(queue, pending, declare));
        }
        await this.#attempts.get(queue);
    }

    /** @param {string} queue @param {QueueOptions[]} pending @param {Declare} declare */
    async #attempt(queue, pending, declare) {
        try {
            for (const options of pending) {
                await declare(queue, options);
            }
            this.#waiting.delete(queue);
        } finally {
            this.#attempts.delete(queue);
        }
    }
}

exports.LazyQueues = LazyQueues;
