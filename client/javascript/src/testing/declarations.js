// Applies a declaration to the options of a queue that exists, as a cluster would.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {declaredPolicy} = require('../setup/queue-options.js');
const {JobsError} = require('../values/errors.js');

/** @param {QueueOptions} options */
const hasStrictOrder = ({maxInFlight, strictOrder = true}) => maxInFlight === 1 && strictOrder;

/** @param {string} queue @param {QueueOptions} stored @param {QueueOptions} declared @returns {QueueOptions} */
function redeclared(queue, stored, declared) {
    const {maxInFlight, strictOrder} = stored.maxInFlight === undefined ? declared : stored;
    const guarantees = {orderBy: stored.orderBy ?? declared.orderBy, maxInFlight, strictOrder};
    requireOrder(queue, guarantees, declared);
    return {...stored, ...guarantees, ...(declared.update ? updated(queue, stored, declared) : {})};
}

/** @param {string} queue @param {QueueOptions} merged @param {QueueOptions} declared */
function requireOrder(queue, merged, declared) {
    const conflict = `CONFLICT the queue '${queue}'`;
    if (declared.orderBy && declared.orderBy !== merged.orderBy) {
        throw new JobsError(
            `${conflict} is ordered by '${merged.orderBy}', but is declared with '${declared.orderBy}'`,
        );
    }
    if (merged.orderBy && merged.strictOrder === false) {
        throw new JobsError(`${conflict} would have strictOrder off, which excludes orderBy`);
    }
    if (hasStrictOrder(declared) && !hasStrictOrder(merged)) {
        throw new JobsError(`${conflict} has a limit without strict order, but is declared with strict order`);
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
