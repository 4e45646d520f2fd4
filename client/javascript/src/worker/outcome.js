// Decides what a worker reports for a handler that has thrown.

'use strict';

const {Postpone, Reject, Retry} = require('../errors.js');
const {reasonOf} = require('./reasons.js');
const {RELEASE} = require('./report.js');

/**
 * @typedef {object} Ending
 * @property {import('../../api.js').JobResult['outcome']} outcome
 * @property {import('./report.js').Report} [report]
 * @property {unknown} [error]
 */

const LONGEST_DELAY_MS = 366 * 86_400_000;

/** @param {Postpone | Retry} error */
const delayOf = error => Math.min(error.delay, LONGEST_DELAY_MS);

/** @param {unknown} error @param {import('./held-job.js').Cancellation} [cancellation] @returns {Ending} */
function failure(error, cancellation) {
    if (cancellation === 'lost') {
        return {error, outcome: 'lost'};
    }
    if (error instanceof Postpone) {
        return {error, outcome: 'postponed', report: {kind: 'release', delayMs: delayOf(error)}};
    }
    if (error instanceof Retry) {
        return {error, outcome: 'failed', report: {kind: 'fail', delayMs: delayOf(error), reason: reasonOf(error)}};
    }
    if (error instanceof Reject) {
        return {error, outcome: 'rejected', report: {kind: 'reject', reason: reasonOf(error)}};
    }
    if (cancellation === 'closing' || cancellation === 'expired') {
        return {error, outcome: 'postponed', report: RELEASE};
    }
    const prefix = cancellation ? 'the time limit is over: ' : '';
    return {error, outcome: 'failed', report: {kind: 'fail', reason: prefix + reasonOf(error)}};
}

exports.failure = failure;
