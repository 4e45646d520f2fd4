// Turns what a handler has thrown into the reason that an operator sees.

'use strict';

const {Buffer} = require('node:buffer');
const {inspect} = require('node:util');
const {Reject, Retry} = require('../errors.js');

/** The server keeps no more. */
const MAX_BYTES = 1024;
const WRAPPER_CHARS = 200;
/** The causes can form a cycle. */
const MAX_CAUSES = 20;
const CAUSED_BY = '; caused by ';

/** @param {unknown} error */
function reasonOf(error) {
    const chosen = (error instanceof Reject || error instanceof Retry) && messageOf(error);
    return (chosen || (error instanceof Error ? withRootCause(error) : inspect(error))).slice(0, MAX_BYTES);
}

/** @param {Error} error */
function withRootCause(error) {
    const text = summary(error);
    const cause = summary(rootCause(error));
    const isTooLong = text.length > WRAPPER_CHARS && Buffer.byteLength(text + CAUSED_BY + cause) > MAX_BYTES;
    const wrapper = isTooLong ? `${text.slice(0, WRAPPER_CHARS)}...` : text;
    return text === cause || wrapper.includes(cause) ? text : wrapper + CAUSED_BY + cause;
}

/** @param {Error} error @returns {Error} */
function rootCause(error, depth = 0) {
    try {
        const cause = error.cause ?? (error instanceof AggregateError && error.errors[0]);
        return cause instanceof Error && depth < MAX_CAUSES ? rootCause(cause, depth + 1) : error;
    } catch {
        return error;
    }
}

/** @param {Error} error */
const summary = error => [error.name, messageOf(error)].filter(Boolean).join(': ');

/** @param {Error} error */
function messageOf(error) {
    try {
        const message = error.message ?? '';
        return (typeof message === 'string' ? message : inspect(message)).slice(0, MAX_BYTES);
    } catch {
        return '';
    }
}

exports.reasonOf = reasonOf;
