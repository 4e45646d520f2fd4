// Decides in which order a read names a worker's queues. The cluster fills the free slots in that order.

'use strict';

const {inspect} = require('node:util');

/** @typedef {Pick<import('../../api.js').WorkerOptions, 'rotate' | 'weights'>} OrderOptions */

/** One read takes no more streams. */
const MAX_QUEUES = 16_384;
const MAX_WEIGHT = 1000;

/** Keeps the given order, rotates it, or follows weights. */
class QueueOrder {
    #rotates;
    #shares;

    /** @param {string[]} queues without repeats @param {OrderOptions} options */
    constructor(queues, {rotate = false, weights = []}) {
        this.queues = [...queues];
        this.#rotates = rotate;
        this.#shares = weights.map((weight, index) => ({queue: queues[index], weight, usage: 0}));
    }

    /**
     * @param {Map<string, number>} counts the jobs from each queue that has delivered any, in the reply's order
     * @param {boolean} isIsolated
     */
    onReply(counts, isIsolated) {
        if (this.#rotates) {
            for (const queue of counts.keys()) {
                const served = this.queues.splice(0, this.queues.indexOf(queue) + 1);
                this.queues.push(...served);
            }
        } else if (this.#shares.length > 0 && !isIsolated) {
            this.#charge(counts);
        }
    }

    /**
     * This is start-time fair queuing. No usage falls below 0, so a queue without jobs saves no credit.
     * @param {Map<string, number>} counts
     */
    #charge(counts) {
        const served = this.#shares.filter(share => counts.has(share.queue));
        const level = Math.max(...served.map(share => share.usage));
        for (const share of this.#shares) {
            share.usage = Math.max(0, share.usage + (counts.get(share.queue) ?? 0) / share.weight - level);
        }
        this.queues = this.#shares.toSorted((one, other) => one.usage - other.usage).map(share => share.queue);
    }
}

/** @param {string[]} queues @param {OrderOptions} options */
function checkOrder(queues, {rotate = false, weights}) {
    const count = new Set(queues).size;
    if (count > MAX_QUEUES) {
        const remedy = 'divide them among several workers';
        throw new RangeError(`a worker can have at most 16,384 queues, but has ${count}; ${remedy}`);
    }
    if (weights !== undefined) {
        checkWeights(queues, rotate, weights);
    } else if (rotate) {
        checkRotation(queues);
    }
}

/** @param {string[]} queues @param {boolean} rotates @param {readonly number[]} weights */
function checkWeights(queues, rotates, weights) {
    if (rotates) {
        throw new RangeError('weights and rotate both choose the order of the queues; use only one of them');
    }
    const repeated = firstRepeated(queues);
    if (repeated !== undefined) {
        throw new RangeError(`with weights, name the queue '${repeated}' only once`);
    }
    if (!Array.isArray(weights)) {
        const given = inspect(weights);
        throw new RangeError(`weights must be an array such as [3, 1], in the order of the queues, but is ${given}`);
    }
    if (weights.length !== queues.length) {
        const names = queues.join(', ');
        throw new RangeError(`weights needs one number for each of the queues [${names}], but has ${weights.length}`);
    }
    for (const weight of weights) {
        if (!Number.isInteger(weight) || weight < 1 || weight > MAX_WEIGHT) {
            throw new RangeError(`weights must be whole numbers from 1 to 1,000, but one is ${inspect(weight)}`);
        }
    }
}

/** @param {string[]} queues */
function checkRotation(queues) {
    const repeated = firstRepeated(queues);
    if (repeated !== undefined) {
        const remedy = 'to give it a larger share, use weights instead';
        throw new RangeError(`with rotate, name the queue '${repeated}' only once; ${remedy}`);
    }
}

/** @param {string[]} queues */
function firstRepeated(queues) {
    const unseen = new Set(queues);
    return queues.find(queue => !unseen.delete(queue));
}

exports.checkOrder = checkOrder;
exports.QueueOrder = QueueOrder;
