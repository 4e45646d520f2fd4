// Applies a declaration to the options of a queue that exists, as a cluster would.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {declaredPolicy} = require('../setup/queue-options.js');
const {JobsError} = require('../values/errors.js');

/** @param {QueueOptions} options */
const hasStrictOrder = ({maxInFlight, strictOrder = true}) => maxInFlight === 1 && strictOrder;

/** @param {string} queue @param {QueueOptions} stored @param {QueueOptions} declared @returns {QueueOptions} */
function redeclared(queue, stored, declared) {
    refuseOtherOrder(queue, stored, declared);
    const {maxInFlight, strictOrder} = stored.maxInFlight === undefined ? declared : stored;
    const guarantees = {orderBy: stored.orderBy ?? declared.orderBy, maxInFlight, strictOrder};
    return {...stored, ...guarantees, ...(declared.update ? updated(queue, stored, declared) : {})};
}

/** @param {string} queue @param {QueueOptions} stored @param {QueueOptions} declared */
function refuseOtherOrder(queue, stored, declared) {
    if (stored.orderBy && declared.orderBy && stored.orderBy !== declared.orderBy) {
        const problem = `is ordered by '${stored.orderBy}', but is declared with '${declared.orderBy}'`;
        throw new JobsError(`CONFLICT the queue '${queue}' ${problem}`);
    }
    if (hasStrictOrder(declared) && stored.maxInFlight !== undefined && !hasStrictOrder(stored)) {
        const problem = 'has a limit without strict order, but is declared with strict order';
        throw new JobsError(`CONFLICT the queue '${queue}' ${problem}`);
    }
}

/** @param {string} queue @param {QueueOptions} stored @param {QueueOptions} declared */
function updated(queue, stored, declared) {
    const old = declaredPolicy(queue, stored);
    const {timeout = old.timeout, attempts = old.attempts, keepDead = stored.keepDead} = declared;
    const {backoff = Math.max(old.backoff, timeout)} = declared;
    if (backoff < Number(timeout)) {
        const problem = `a backoff of ${backoff} ms, which is below its timeout of ${timeout} ms`;
        throw new JobsError(`the queue '${queue}' can't have ${problem}`);
    }
    return {timeout: Number(timeout), backoff: Number(backoff), attempts: Number(attempts), keepDead};
}

exports.hasStrictOrder = hasStrictOrder;
exports.redeclared = redeclared;
