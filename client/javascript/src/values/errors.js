// The errors that the library throws, and those that a handler throws.

'use strict';

/** @import {ErrorKind} from '../../api.js' */
const {shareAcrossCopies} = require('./copies.js');
const {millis} = require('./fields.js');

const ABORTED = 'EXECABORT Transaction discarded because of: ';

/** @type {Map<string, ErrorKind>} */
const KINDS_BY_CODE = new Map([
    ['UNCERTAIN', 'unavailable'],
    ['NOLEADER', 'unavailable'],
    ['NOTLEADER', 'unavailable'],
    ['TRYAGAIN', 'unavailable'],
    ['READONLY', 'unavailable'],
    ['OOM', 'full'],
    ['NOAUTH', 'unauthenticated'],
    ['WRONGPASS', 'unauthenticated'],
    ['DENIED', 'unauthenticated'],
    ['NOPERM', 'forbidden'],
    ['NOGROUP', 'missing'],
]);

class JobsError extends Error {
    name = 'JobsError';

    /**
     * Without a kind, the message is taken as a node's error.
     * @param {string} [message]
     * @param {{cause?: unknown, kind?: ErrorKind}} [options]
     */
    constructor(message, options) {
        super(message, options);
        this.kind = options?.kind ?? kindOfReply(this.message);
    }
}

/** An outage has lasted so long that repeating a request could add its jobs twice. */
class UnsafeRepeatError extends JobsError {}

class SendError extends JobsError {
    name = 'SendError';

    /** @param {Error} cause @param {string[]} added @param {number} uncertain */
    constructor(cause, added, uncertain) {
        const subject = uncertain === 1 ? 'a job' : `${uncertain} jobs`;
        const result = uncertain ? `${subject} may or may not have been added` : 'nothing was added';
        const before = added.length ? `after the first ${added.length} jobs, ` : '';
        super(`${before}${result}: ${cause.message}`, {cause, kind: kindOf(cause)});
        this.added = added;
        this.uncertain = uncertain;
    }
}

class Retry extends Error {
    name = 'Retry';

    /** @param {number} delay */
    constructor(delay, reason = 'retry') {
        super(reason);
        this.delay = millis(delay);
    }
}

class Postpone extends Error {
    name = 'Postpone';

    /** @param {number} delay */
    constructor(delay) {
        super('postponed');
        this.delay = millis(delay);
    }
}

class Reject extends Error {
    name = 'Reject';
}

shareAcrossCopies(Retry, 'Retry');
shareAcrossCopies(Postpone, 'Postpone');
shareAcrossCopies(Reject, 'Reject');

const clientClosed = () => new JobsError('the client is closed', {kind: 'closed'});

/** @param {string} message */
const withoutAbort = message => message.replace(ABORTED, '');

/** @param {string} message */
const codeOf = message => withoutAbort(message).split(' ', 1)[0];

/** @param {string} message @returns {ErrorKind} */
function kindOfReply(message) {
    const text = withoutAbort(message);
    if (text.startsWith('ERR no such key') || text.startsWith('ERR The XGROUP subcommand requires the key')) {
        return 'missing';
    }
    if (codeOf(text) === 'EXECABORT' && text.endsWith('try again')) {
        return 'unavailable';
    }
    return KINDS_BY_CODE.get(codeOf(text)) ?? 'other';
}

/** @param {unknown} error */
function kindOf(error) {
    return error instanceof JobsError ? error.kind : 'other';
}

/**
 * Returns whether a node has sent one of these codes, perhaps as the reason for aborting a transaction.
 * @param {unknown} error
 * @param {string[]} codes
 */
function hasCode(error, ...codes) {
    return error instanceof JobsError && codes.includes(codeOf(error.message));
}

/** @param {unknown} error */
function isRetriable(error) {
    const kind = kindOf(error);
    return (kind === 'unavailable' || kind === 'full') && !(error instanceof UnsafeRepeatError);
}

exports.clientClosed = clientClosed;
exports.hasCode = hasCode;
exports.isRetriable = isRetriable;
exports.JobsError = JobsError;
exports.kindOf = kindOf;
exports.Postpone = Postpone;
exports.Reject = Reject;
exports.Retry = Retry;
exports.SendError = SendError;
exports.UnsafeRepeatError = UnsafeRepeatError;
exports.withoutAbort = withoutAbort;
