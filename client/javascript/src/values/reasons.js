// Turns what a handler has thrown into the reason and the stacks that an operator sees.

'use strict';

const {Buffer} = require('node:buffer');
const {StringDecoder} = require('node:string_decoder');
const {inspect} = require('node:util');
const {maskCredentials} = require('./credentials.js');
const {Reject, Retry} = require('./errors.js');
const {escaped} = require('./escapes.js');

/** The server keeps no more. */
const MAX_BYTES = 1024;
const WRAPPER_CHARS = 200;
/** The causes can form a cycle. */
const MAX_CAUSES = 20;
const CAUSED_BY = '; caused by ';
const CUT_MARK = '...';
const BEFORE_FRAME = /\n(?= {4}at )/;

/**
 * Also recognizes an error from outside Jest's sandbox.
 * @param {unknown} value
 * @returns {value is Error}
 */
const isError = value => value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';

/**
 * It counts bytes, including those of the mark, so that the server never cuts that off.
 * @param {string} text
 */
function cut(text) {
    const bytes = Buffer.from(text.slice(0, MAX_BYTES + 1));
    if (bytes.length <= MAX_BYTES) {
        return text;
    }
    // The decoder keeps an incomplete character back.
    return new StringDecoder().write(bytes.subarray(0, MAX_BYTES - CUT_MARK.length)) + CUT_MARK;
}

/** @param {unknown} error */
function reasonOf(error) {
    try {
        const chosen = (error instanceof Reject || error instanceof Retry) && messageOf(error);
        return cut(chosen || (isError(error) ? withRootCause(error) : describeValue(error)));
    } catch {
        return 'an unreadable value';
    }
}

/**
 * An object's other properties may have secrets, such as the headers of a request.
 * @param {any} value
 */
function describeValue(value) {
    if (Object(value) === value) {
        return messageOf(value) || 'an object without a message';
    }
    return inspect(typeof value === 'string' ? maskCredentials(value) : value);
}

/**
 * Returns the escaped stacks of an error and of its causes, and nothing for any other value.
 * @param {unknown} error
 */
function stacksOf(error) {
    const texts = [];
    try {
        for (const each of isError(error) ? withCauses(error) : []) {
            texts.push(isError(each) ? stackOf(each) : escaped(describeValue(each)));
        }
    } catch {
        // A getter has thrown, and the stacks before it are still useful.
    }
    return texts.join('\nCaused by: ');
}

/**
 * Returns an error that has only the message and the stacks, or nothing for any other value. Many loggers print all
 * properties of an error, such as the headers of a request.
 * @param {unknown} error
 */
function copyForLog(error) {
    const stack = stacksOf(error);
    return stack && isError(error) ? Object.assign(new Error(escaped(messageOf(error))), {stack}) : undefined;
}

/** @param {unknown} error */
function withCauses(error) {
    const found = new Set([error]);
    try {
        // The loop also visits the causes that it adds.
        for (const each of found) {
            if (found.size > MAX_CAUSES) {
                break;
            }
            causesOf(each).forEach(cause => found.add(cause));
        }
    } catch {
        // A getter has thrown, and the causes before it are still useful.
    }
    return [...found].slice(0, MAX_CAUSES + 1);
}

/** @param {unknown} error */
function causesOf(error) {
    const members = error instanceof AggregateError ? error.errors : [];
    return isError(error) && error.cause ? [error.cause, ...members] : members;
}

/**
 * Only its frames get lines of their own. A stack lacks a message that was set later.
 * @param {Error} error
 */
function stackOf(error) {
    const stack = maskCredentials(String(error.stack ?? summary(error)));
    const message = wholeMessageOf(error);
    const whole = stack.includes(message)
        ? stack.replace(message, () => escaped(message))
        : `${escaped(summary(error))}\n${stack}`;
    return whole.split(BEFORE_FRAME).map(escaped).join('\n');
}

/** @param {Error} error */
function withRootCause(error) {
    const text = summary(error);
    const cause = summary(rootCause(error));
    const isTooLong = text.length > WRAPPER_CHARS && Buffer.byteLength(text + CAUSED_BY + cause) > MAX_BYTES;
    const wrapper = isTooLong ? text.slice(0, WRAPPER_CHARS) + CUT_MARK : text;
    return text === cause || wrapper.includes(cause) ? text : wrapper + CAUSED_BY + cause;
}

/** @param {Error} error @returns {Error} */
function rootCause(error, depth = 0) {
    try {
        const cause = error.cause ?? (error instanceof AggregateError && error.errors[0]);
        return isError(cause) && depth < MAX_CAUSES ? rootCause(cause, depth + 1) : error;
    } catch {
        return error;
    }
}

/** @param {Error} error */
const summary = error => [error.name, messageOf(error)].filter(Boolean).join(': ');

/** @param {Error} error */
const messageOf = error => cut(wholeMessageOf(error));

/** @param {Error} error */
function wholeMessageOf(error) {
    try {
        const message = isError(error.message) ? String(error.message) : (error.message ?? '');
        return maskCredentials(typeof message === 'string' ? message : inspect(message, {depth: 0}));
    } catch {
        return '';
    }
}

exports.copyForLog = copyForLog;
exports.cut = cut;
exports.reasonOf = reasonOf;
exports.withCauses = withCauses;
