// Decides what a worker reports for a handler that has thrown.

import {inspect} from 'node:util';
import {Postpone, Reject, Retry} from './errors.js';
import {GIVE_BACK} from './ledger.js';

/** @typedef {{outcome: import('../api.js').JobResult['outcome'], report?: import('./ledger.js').Report, error?: unknown}} Ending */

const LONGEST_DELAY_MS = 366 * 86_400_000;

/** @param {string} text */
const reason = text => ['REASON', text.slice(0, 1024)];

/** @param {unknown} error @param {import('./job.js').Run['cancellation']} [cancellation] @returns {Ending} */
export function failure(error, cancellation) {
    if (cancellation === 'lost') {
        return {error, outcome: 'lost'};
    }
    if (error instanceof Postpone) {
        return {error, outcome: 'postponed', report: ['SILENT', 'DELAY', Math.min(error.delay, LONGEST_DELAY_MS)]};
    }
    if (error instanceof Retry) {
        return {error, outcome: 'failed', report: ['FAIL', 'DELAY', Math.min(error.delay, LONGEST_DELAY_MS), ...reason(error.message)]};
    }
    if (error instanceof Reject) {
        return {error, outcome: 'rejected', report: ['FATAL', ...reason(error.message)]};
    }
    if (cancellation === 'closing') {
        return {error, outcome: 'postponed', report: GIVE_BACK};
    }
    const text = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
    return {error, outcome: 'failed', report: ['FAIL', ...reason(cancellation ? `the time limit is over: ${text}` : text)]};
}
