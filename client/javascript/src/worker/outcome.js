// Decides what a worker reports for a handler that has thrown.

'use strict';

const {Postpone, Reject, Retry} = require('../values/errors.js');
const {isUnreadable} = require('../values/unreadable.js');
const {cut, reasonOf} = require('../values/reasons.js');
const {LONGEST_DELAY_MS} = require('../values/retry-policy.js');
const {RELEASE} = require('./report.js');
const {stackOf} = require('./stacks.js');

/**
 * @typedef {object} Ending
 * @property {import('../../api.js').JobResult['outcome']} outcome
 * @property {import('./report.js').Report} [report]
 * @property {unknown} [error]
 * @property {boolean} [isUnconfirmed] if it has no report, and its transaction got no reply
 */

const TIME_LIMIT_PREFIX = 'the time limit is over: ';

/** A failure record names the class. */
class TimeoutError extends Error {
    name = 'TimeoutError';
}

/** @param {Postpone | Retry} error */
const delayOf = error => Math.min(error.delay, LONGEST_DELAY_MS);

/** @param {unknown} error @param {import('../../api.js').CancelReason} [cancellation] @returns {Ending} */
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
    const prefix = cancellation ? TIME_LIMIT_PREFIX : '';
    return {error, outcome: 'failed', report: {kind: 'fail', reason: cut(prefix + reasonOf(error))}};
}

/**
 * Returns the failure of a run whose handler ignores its time limit.
 * @returns {Ending}
 */
function hang() {
    const error = new TimeoutError(`${TIME_LIMIT_PREFIX}the handler has not stopped`);
    return {error, outcome: 'failed', report: {kind: 'fail', reason: error.message}};
}

/**
 * Applies the attempt's retry policy. A job that this worker can't read keeps the queue's, so that a newer one can get it.
 * @param {Ending} ending
 * @param {{job: import('../../api.js').Job, context: import('../values/job.js').HandlerContext}} run
 * @param {import('../values/log.js').Log} log
 * @returns {Ending}
 */
function underPolicy(ending, {job, context}, log) {
    const {error, report} = ending;
    const {retry, queueAttempts} = context;
    if (!retry || report?.kind !== 'fail' || isUnreadable(job, error)) {
        return ending;
    }
    /** @type {typeof report} */
    const rejection = {kind: 'reject', reason: report.reason};
    if (retry.rejects(error)) {
        return {error, outcome: 'rejected', report: rejection};
    }
    /** @param {number} attempt @param {number} random */
    const forAttempt = (attempt, random) => {
        if (retry.isExhausted(attempt)) {
            return rejection;
        }
        if (report.delayMs !== undefined || attempt >= queueAttempts) {
            return report;
        }
        try {
            return {...report, delayMs: retry.delayAfter(attempt, error, random)};
        } catch (thrown) {
            log.failure('warn', `could not get the retry delay of ${job}, so the queue's backoff applies`, thrown);
            return report;
        }
    };
    return {...ending, report: {...report, forAttempt}};
}

/**
 * Returns what a failure record has besides the reason. The limit is only for display.
 * @param {unknown} error
 * @param {{job: import('../../api.js').Job, context: import('../values/job.js').HandlerContext}} run
 * @param {number} queueAttempts
 */
function failureRecord(error, {job, context}, queueAttempts) {
    const ownAttempts = isUnreadable(job, error) ? undefined : context.retry?.attempts;
    return {stack: stackOf(error), attempts: Math.min(ownAttempts ?? Infinity, queueAttempts)};
}

exports.failure = failure;
exports.failureRecord = failureRecord;
exports.hang = hang;
exports.underPolicy = underPolicy;
