// The errors that the library throws, and those that a handler throws.

import {millis} from './fields.js';

export class JobsError extends Error {
    name = 'JobsError';
}

export class SendError extends JobsError {
    name = 'SendError';

    /** @param {Error} cause @param {string[]} added @param {number} uncertain */
    constructor(cause, added, uncertain) {
        const result = uncertain ? `${uncertain === 1 ? 'a job' : `${uncertain} jobs`} may or may not have been added` : 'nothing was added';
        super(`${added.length ? `after the first ${added.length} jobs, ` : ''}${result}: ${cause.message}`, {cause});
        this.added = added;
        this.uncertain = uncertain;
    }
}

export class Retry extends Error {
    name = 'Retry';

    /** @param {number} delay */
    constructor(delay, reason = 'retry') {
        super(reason);
        this.delay = millis(delay);
    }
}

export class Postpone extends Error {
    name = 'Postpone';

    /** @param {number} delay */
    constructor(delay) {
        super('postponed');
        this.delay = millis(delay);
    }
}

export class Reject extends Error {
    name = 'Reject';
}

/** Whether a node has sent this error, perhaps as the reason for aborting a transaction. @param {unknown} error @param {string[]} codes */
export function has(error, ...codes) {
    return error instanceof JobsError && codes.some(code => error.message.replace('EXECABORT Transaction discarded because of: ', '').startsWith(code));
}

/** @param {unknown} error */
export function isOutage(error) {
    return has(error, 'UNCERTAIN', 'NOLEADER', 'NOTLEADER', 'OOM', 'TRYAGAIN', 'READONLY') || (has(error, 'EXECABORT') && String(error).endsWith('try again'));
}
