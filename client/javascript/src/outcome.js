// Decides what a worker reports for a handler that has thrown.

import {Postpone, Reject, Retry} from './errors.js';
import {GIVE_BACK} from './ledger.js';
import {reasonOf} from './reasons.js';

/** @typedef {{outcome: import('../api.js').JobResult['outcome'], report?: import('./ledger.js').Report, error?: unknown}} Ending */

const LONGEST_DELAY_MS = 366 * 86_400_000;

/** @param {unknown} error @param {import('./job.js').Run['cancellation']} [cancellation] @returns {Ending} */
export function failure(error, cancellation) {
    if (cancellation === 'lost') {
        return {error, outcome: 'lost'};
    }
    if (error instanceof Postpone) {
        return {error, outcome: 'postponed', report: ['SILENT', 'DELAY', Math.min(error.delay, LONGEST_DELAY_MS)]};
    }
    if (error instanceof Retry) {
        return {error, outcome: 'failed', report: ['FAIL', 'DELAY', Math.min(error.delay, LONGEST_DELAY_MS), 'REASON', reasonOf(error)]};
    }
    if (error instanceof Reject) {
        return {error, outcome: 'rejected', report: ['FATAL', 'REASON', reasonOf(error)]};
    }
    if (cancellation === 'closing') {
        return {error, outcome: 'postponed', report: GIVE_BACK};
    }
    return {error, outcome: 'failed', report: ['FAIL', 'REASON', (cancellation ? 'the time limit is over: ' : '') + reasonOf(error)]};
}
