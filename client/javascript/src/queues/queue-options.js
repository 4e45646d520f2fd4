// Checks the options of a queue without asking a node.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {JobsError} = require('../errors.js');
const {checkOptions, required} = require('../fields.js');

/** @param {QueueOptions} options */
function checkNames(options) {
    checkOptions(options, 'group timeout backoff attempts maxInFlight strictOrder orderBy rate keepEnded lazy');
}

/** @param {QueueOptions} options */
function checkOrder({strictOrder, maxInFlight, orderBy}) {
    if (strictOrder === false && (maxInFlight === undefined || orderBy !== undefined)) {
        throw new JobsError('turning strictOrder off needs maxInFlight, and excludes orderBy');
    }
}

/** @param {QueueOptions} options */
function checkKeepEnded({keepEnded = 0}) {
    if (!/^\d+$/.test(String(keepEnded))) {
        throw new RangeError(`keepEnded must be a number of jobs, such as 10000, but is ${keepEnded}`);
    }
}

/**
 * Finds the mistakes that a node would otherwise report only at the queue's first use.
 * @param {QueueOptions} options
 */
function checkQueueOptions(options) {
    checkNames(options);
    checkOrder(options);
    checkKeepEnded(options);
    const {timeout, backoff, attempts, maxInFlight, rate, group, orderBy} = options;
    const numbers = Object.entries({timeout, backoff, attempts, maxInFlight}).filter(
        ([, value]) => value !== undefined,
    );
    if (rate) {
        numbers.push(['rate.jobs', rate.jobs], ['rate.per', rate.per]);
    }
    for (const [name, value] of numbers) {
        if (!/^[1-9]\d*$/.test(String(value))) {
            throw new RangeError(`${name} must be a positive whole number, but is ${value}`);
        }
    }
    [group, orderBy].filter(name => name !== undefined).forEach(required);
}

exports.checkKeepEnded = checkKeepEnded;
exports.checkNames = checkNames;
exports.checkOrder = checkOrder;
exports.checkQueueOptions = checkQueueOptions;
