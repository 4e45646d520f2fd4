// What a worker tells the cluster about a job.

'use strict';

/**
 * Failing uses an attempt, releasing does not, and rejecting makes a dead letter.
 * @typedef {object} Report
 * @property {'complete' | 'fail' | 'release' | 'reject'} kind
 * @property {number} [delayMs] the wait before the next run, instead of the queue's backoff
 * @property {string} [reason]
 * @property {{stack: string, attempts: number}} [record] the rest of the failure record
 * @property {string} [progress] the run's last one, if that may not be stored yet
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
    if (report.record) {
        words.push('STACK', report.record.stack, 'ATTEMPTS', report.record.attempts);
    }
    return [...words, 'IFOWNER', consumer, 'IDS', ids.length, ...ids];
}

exports.COMPLETE = COMPLETE;
exports.FAIL = FAIL;
exports.RELEASE = RELEASE;
exports.reportCommand = reportCommand;
