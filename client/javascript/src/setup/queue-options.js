// Checks the options of a queue without asking a node.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {inspect} = require('node:util');
const {JobsError} = require('../values/errors.js');
const {checkOptions, DEAD_SUFFIX, required} = require('../values/fields.js');

const DEFAULT_TIMEOUT_MS = 30_000;
const DEFAULT_BACKOFF_MS = 600_000;

/**
 * Returns the policy of a new group with these options.
 * @param {string} queue
 * @param {QueueOptions} options
 */
function declaredPolicy(queue, options) {
    const {group = 'workers', timeout = DEFAULT_TIMEOUT_MS, attempts = 5} = options;
    const backoff = options.backoff ?? Math.max(DEFAULT_BACKOFF_MS, timeout);
    const isLimited = options.maxInFlight !== undefined || options.orderBy !== undefined;
    return {queue, group, timeout, backoff, attempts, isLimited, deadLetters: queue + DEAD_SUFFIX};
}

/**
 * With `update`, only the cluster knows the timeout that the backoff must reach.
 * @param {string} queue
 * @param {QueueOptions} options
 */
function checkBackoff(queue, options) {
    const {timeout, backoff} = declaredPolicy(queue, options);
    if (!options.update && Number(backoff) < Number(timeout)) {
        throw new JobsError(
            `the queue '${queue}' can't have a backoff of ${backoff} ms, which is below its timeout of ${timeout} ms; ` +
                'backoff is the longest delay, so declare a shorter timeout, or set the first delay in the retry ' +
                'policy of a worker or a route',
        );
    }
}

/** @param {string} queue */
function checkQueueName(queue) {
    if (required(queue).endsWith(DEAD_SUFFIX)) {
        throw new JobsError(
            `'${queue}' can't be declared, because its workers would delete dead letters; use the option onDead, ` +
                `or a name that does not end in ${DEAD_SUFFIX}`,
        );
    }
}

/** @param {QueueOptions} options */
function checkNames(options) {
    checkOptions(
        options,
        'group timeout backoff attempts maxInFlight strictOrder orderBy rate keepEnded keepDead lazy update tracked' +
            ' keepResults',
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
function checkKeepDead({keepDead = 0}) {
    if (keepDead < 0) {
        throw new RangeError(`keepDead must not be negative, but is ${keepDead}`);
    }
    if (!/^\d+$/.test(String(keepDead))) {
        throw new RangeError(`keepDead must be a number of jobs, such as 1000, but is ${inspect(keepDead)}`);
    }
}

/** @param {QueueOptions} options */
function checkFlags({update = false, tracked = false, keepResults}) {
    for (const [name, value] of Object.entries({update, tracked})) {
        if (typeof value !== 'boolean') {
            throw new TypeError(`${name} must be a boolean, not ${JSON.stringify(value)}`);
        }
    }
    if (keepResults !== undefined && !tracked) {
        throw new TypeError('keepResults needs the option tracked, because only tracked jobs have results');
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
 * @param {string} queue
 * @param {QueueOptions} options
 */
function checkDeclaration(queue, options) {
    checkQueueName(queue);
    checkNames(options);
    checkOrder(options);
    checkKeepEnded(options);
    checkKeepDead(options);
    checkFlags(options);
    const {timeout, backoff, attempts, maxInFlight, keepResults, rate, group, orderBy} = options;
    for (const [name, value] of Object.entries({timeout, backoff, attempts, maxInFlight, keepResults})) {
        if (value !== undefined) {
            checkPositive(name, value);
        }
    }
    if (rate) {
        checkPositive('rate.jobs', rate.jobs);
        checkPositive('rate.per', rate.per);
    }
    [group, orderBy].filter(name => name !== undefined).forEach(required);
    checkBackoff(queue, options);
}

exports.checkDeclaration = checkDeclaration;
exports.declaredPolicy = declaredPolicy;
