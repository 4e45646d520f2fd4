// Turns what a handler has thrown into the stack of its failure record. That has class names and frames, but no
// messages, so that equal failures share one stack.

'use strict';

const {Buffer} = require('node:buffer');
const {StringDecoder} = require('node:string_decoder');
const {escaped} = require('../values/escapes.js');
const {withCauses} = require('../values/reasons.js');

/** The server keeps no more. */
const MAX_BYTES = 8192;
const MAX_LINE_BYTES = 512;
const MAX_ERRORS = 8;
const CAUSED_BY = 'Caused by: ';
const CUT_MARK = '\t...';
const FRAME_START = '    at ';

const LINE_AND_COLUMN = /:\d+:\d+\)?$/;
/** Unlike the hour in a time such as 12:30:45, a file's name ends in a letter or a bracket, or has a path. */
const FILE = /[a-z>\]]$|[ (](node:|file:|\/)/i;
/** V8 has these in place of a file for built-in code. */
const BUILT_IN = / \((<anonymous>|native|index \d+)\)$|^ {4}at <anonymous>$/;

/** @param {string} line */
function isFrame(line) {
    if (!line.startsWith(FRAME_START)) {
        return false;
    }
    const position = line.search(LINE_AND_COLUMN);
    return position < 0 ? BUILT_IN.test(line) : FILE.test(line.slice(0, position));
}

/** @param {string} line */
const sizeWithNewline = line => Buffer.byteLength(line) + 1;

/** @param {string} text */
function asLine(text) {
    // The decoder keeps an incomplete character back.
    return new StringDecoder().write(Buffer.from(escaped(text)).subarray(0, MAX_LINE_BYTES));
}

/**
 * It asks the prototype, because a thrown object's own properties are data. An anonymous class counts as its parent.
 * @param {unknown} value
 */
function classOf(value) {
    if (value === undefined || value === null) {
        return String(value);
    }
    try {
        const {constructor} = Object.getPrototypeOf(value);
        const name = constructor.name || Object.getPrototypeOf(constructor).name;
        return name && typeof name === 'string' ? name : 'Object';
    } catch {
        return 'Object';
    }
}

/**
 * A message can quote another stack, so it is removed first. If it was changed after the error's creation, the stack
 * still has the old one, and only their form tells the frames from it.
 * @param {string} stack
 * @param {unknown} message
 */
function withoutMessage(stack, message) {
    const start = typeof message === 'string' && message ? stack.indexOf(`: ${message}`) : -1;
    const isInHeader = start >= 0 && start < stack.indexOf(`\n${FRAME_START}`);
    return isInHeader ? stack.slice(start + `: ${message}`.length) : stack;
}

/**
 * An error that has come from another thread or process may be a plain object with a stack.
 * @param {any} value
 */
function framesOf(value) {
    try {
        const {stack, message} = value;
        return withoutMessage(stack, message).split(/\r?\n/).slice(1).filter(isFrame).map(asLine);
    } catch {
        // The value has no stack, or a getter has thrown.
        return [];
    }
}

/**
 * Returns how many frames each error may keep. They get them in turns, so that each keeps its innermost ones.
 * @param {string[][]} frames of each error
 * @param {number} room in bytes
 */
function framesPerError(frames, room) {
    const counts = frames.map(() => 0);
    for (let depth = 0; frames.some(own => depth < own.length); depth++) {
        for (const [i, own] of frames.entries()) {
            if (depth < own.length) {
                room -= sizeWithNewline(own[depth]);
                if (room < 0) {
                    return counts;
                }
                counts[i]++;
            }
        }
    }
    return counts;
}

/**
 * The first line is the class of the thrown value. It never throws.
 * @param {unknown} thrown
 */
function stackOf(thrown) {
    const all = withCauses(thrown);
    const errors = all.length > MAX_ERRORS ? [...all.slice(0, MAX_ERRORS - 1), all.at(-1)] : all;
    const headings = errors.map((error, i) => asLine((i > 0 ? CAUSED_BY : '') + classOf(error)));
    const frames = errors.map(framesOf);
    const reserved = headings.reduce((sum, heading) => sum + sizeWithNewline(heading) + sizeWithNewline(CUT_MARK), 0);
    const counts = framesPerError(frames, MAX_BYTES - reserved);
    const parts = frames.map((own, i) => (counts[i] < own.length ? [...own.slice(0, counts[i]), CUT_MARK] : own));
    return parts.flatMap((lines, i) => [headings[i], ...lines]).join('\n');
}

exports.stackOf = stackOf;
