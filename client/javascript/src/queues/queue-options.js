// Checks the options of a queue without asking a node.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {JobsError} = require('../errors.js');
const {checkOptions, required} = require('../fields.js');

/** @param {QueueOptions} options */
function checkNames(options) {
    checkOptions(
        options,
        'group timeout backoff attempts maxInFlight strictOrder orderBy rate keepEnded lazy tracked keepResults',
    );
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

/** @param {QueueOptions} options */
function checkTracking({tracked = false, keepResults}) {
    if (typeof tracked !== 'boolean') {
        throw new TypeError(`tracked must be a boolean, not ${JSON.stringify(tracked)}`);
    }
    if (keepResults !== undefined && !tracked) {
        throw new TypeError('keepResults needs the option tracked, because only tracked jobs have results');
    }
    if (keepResults !== undefined) {
        checkPositive('keepResults', keepResults);
    }
}

/** @param {string} name @param {unknown} value */
function checkPositive(name, value) {
    if (!/^[1-9]\d*$/.test(String(value))) {
        throw new RangeError(`${name} must be a positive whole number, but is ${value}`);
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
    checkTracking(options);
    const {timeout, backoff, attempts, maxInFlight, rate, group, orderBy} = options;
    const numbers = Object.entries({timeout, backoff, attempts, maxInFlight}).filter(
        ([, value]) => value !== undefined,
    );
    if (rate) {
        numbers.push(['rate.jobs', rate.jobs], ['rate.per', rate.per]);
    }
    for (const [name, value] of numbers) {
        checkPositive(name, value);
    }
    [group, orderBy].filter(name => name !== undefined).forEach(required);
}

exports.checkKeepEnded = checkKeepEnded;
exports.checkNames = checkNames;
exports.checkOrder = checkOrder;
exports.checkQueueOptions = checkQueueOptions;
exports.checkTracking = checkTracking;
