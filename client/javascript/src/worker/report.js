// What a worker tells the cluster about a job.

'use strict';

/**
 * Failing uses an attempt, releasing does not, and rejecting makes a dead letter.
 * @typedef {object} Report
 * @property {'complete' | 'fail' | 'release' | 'reject'} kind
 * @property {number} [delayMs] the wait before the next run, instead of the queue's backoff
 * @property {string} [reason]
 * @property {import('./completion.js').Completion} [completion] for the success of one tracked job
 * @property {(attempt: number, random: number) => Report} [forAttempt] applies a retry policy once the attempt is known
 */

/** @type {Report} */
const COMPLETE = {kind: 'complete'};
/** @type {Report} */
const FAIL = {kind: 'fail'};
/** @type {Report} */
const RELEASE = {kind: 'release'};

const XNACK_MODES = {fail: 'FAIL', release: 'SILENT', reject: 'FATAL'};

/**
 * @param {Report} report
 * @param {import('../setup/setup.js').Policy} policy
 * @param {string} consumer
 * @param {string[]} ids
 */
function reportCommand(report, policy, consumer, ids) {
    if (report.kind === 'complete') {
        // Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
        const ownerCheck = policy.isLimited ? ['IFOWNER', consumer] : [];
        if (report.completion) {
            return report.completion.command(policy.group, ownerCheck);
        }
        return ['XACK', policy.queue, policy.group, ...ownerCheck, ...ids];
    }
    /** @type {import('../values/fields.js').Command} */
    const words = ['XNACK', policy.queue, policy.group, XNACK_MODES[report.kind]];
    if (report.delayMs !== undefined) {
        words.push('DELAY', report.delayMs);
    }
    if (report.reason !== undefined) {
        words.push('REASON', report.reason);
    }
    return [...words, 'IFOWNER', consumer, 'IDS', ids.length, ...ids];
}

exports.COMPLETE = COMPLETE;
exports.FAIL = FAIL;
exports.RELEASE = RELEASE;
exports.reportCommand = reportCommand;
