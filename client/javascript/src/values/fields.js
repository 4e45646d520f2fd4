// Checks arguments, and converts a job's fields and times to what the cluster stores.

'use strict';

const {kindOf} = require('./json.js');

/** @typedef {(string | number | Buffer)[]} Command */
/**
 * A job that is about to be sent.
 * @typedef {object} NewJob
 * @property {string} queue
 * @property {[string, Buffer][]} fields
 * @property {string} [time]
 * @property {string} [key]
 * @property {TrackedCommand} [submission] if it is tracked
 */
/**
 * Replaces XADD for a tracked job.
 * @typedef {object} TrackedCommand
 * @property {(job: NewJob, options: Command) => Command} command
 * @property {(reply: any) => string} onReply returns the job's ID
 */

const TIME = 'job-at';
const KEY = 'job-key';
const TYPE = 'job-type';
const DEAD_SUFFIX = ':dead';

/** @param {unknown} payload */
const asJson = payload => ({data: JSON.stringify(payload)});

/** @param {string} queue */
const scheduledStream = queue => `${queue}:scheduled`;

/** @param {NewJob} job */
const streamOf = job => (job.time ? scheduledStream(job.queue) : job.queue);

/**
 * A misspelled option must not be ignored.
 * @param {object} options
 * @param {string} known
 */
function checkOptions(options, known) {
    const unknown = Object.keys(options).find(name => !known.split(' ').includes(name));
    if (unknown !== undefined) {
        throw new TypeError(`unknown option '${unknown}'; expected an object with: ${known}`);
    }
}

/**
 * Also refuses a bare value, such as a delay or a signal, which has no keys to check.
 * @param {object} options
 * @param {string} known
 */
function checkOptionsObject(options, known) {
    if (kindOf(options) !== 'Object') {
        throw new TypeError(`the options have the type ${kindOf(options)}; expected an object with: ${known}`);
    }
    checkOptions(options, known);
}

/**
 * An argument that a call does not take must not be ignored either.
 * @param {unknown[]} extra
 * @param {string} remedy
 */
function refuseExtra(extra, remedy) {
    // map and forEach pass a key and their collection.
    const isCallback = extra.length === 2 && Symbol.iterator in Object(extra[1]);
    if (!isCallback && !extra.every(isEmpty)) {
        throw new TypeError(`the call has too many arguments; ${remedy}`);
    }
}

/** @param {unknown} value */
function isEmpty(value) {
    if (value === undefined || value === null) {
        return true;
    }
    return Object.getPrototypeOf(value) === Object.prototype && Object.values(value).every(each => each === undefined);
}

/** @param {NewJob} job @param {string} field */
function hasField(job, field) {
    const isReserved = (field === TIME && job.time !== undefined) || (field === KEY && job.key !== undefined);
    return isReserved || job.fields.some(([name]) => name === field);
}

/** @param {unknown} name */
function required(name) {
    if (typeof name !== 'string' || !name) {
        throw new TypeError(`a name, a key or an ID must be a string that is not empty, not ${String(name)}`);
    }
    return name;
}

/**
 * UTF-8 has one replacement for all unpaired surrogates, so different keys or IDs would become equal.
 * @param {string} name
 */
function wellFormed(name) {
    if (!required(name).isWellFormed()) {
        const value = JSON.stringify(name);
        throw new TypeError(`the key or ID ${value} has an unpaired surrogate; do not cut it inside a character`);
    }
    return name;
}

/** The ID that a cluster gives to a plain job starts with a time, unlike a key such as 2027-1. */
const PLAIN_ID = /^\d{13}-\d+$/;

/** @param {unknown} fields */
function checkObject(fields) {
    if (Object.prototype.toString.call(fields) !== '[object Object]') {
        throw new TypeError('the fields of a job must be an object; see asJson');
    }
}

/** @param {import('../../api.js').Fields} fields @returns {[string, Buffer][]} */
function encode(fields) {
    checkObject(fields);
    return Object.entries(fields).map(([name, value]) => {
        if (name === TIME || name === KEY) {
            throw new TypeError(`the field name ${name} is reserved`);
        }
        if (value instanceof Uint8Array) {
            return [name, Buffer.from(value)];
        }
        if (!['string', 'number', 'bigint', 'boolean'].includes(typeof value)) {
            throw new TypeError(`the field '${name}' must be text, bytes, a number or a boolean; see asJson`);
        }
        return [name, Buffer.from(String(value))];
    });
}

/** @param {any[] | null | undefined} words @returns {Record<string, any>} */
function asMap(words) {
    const map = Object.create(null);
    for (let i = 0; words && i < words.length; i += 2) {
        map[words[i].toString()] = words[i + 1];
    }
    return map;
}

/**
 * Rounds up, so that nothing is early.
 * @param {number} duration
 */
function millis(duration) {
    if (typeof duration !== 'number' || Number.isNaN(duration)) {
        throw new TypeError(`a duration must be a number of milliseconds, not ${duration}`);
    }
    return Math.max(0, Math.ceil(duration));
}

/**
 * Each number may have only nine digits.
 * @param {number} duration
 */
function withUnits(duration) {
    const ms = millis(duration);
    return `${Math.floor(ms / 1000)}s${ms % 1000 ? `${ms % 1000}ms` : ''}`;
}

/** @param {Date | number} when */
function timeText(when) {
    if (when instanceof Date) {
        return when.getUTCFullYear() <= 2001 ? '0' : when.toISOString();
    }
    return `+${withUnits(when)}`;
}

/** @param {NewJob} job @param {Command} options @returns {Command} */
function addCommand(job, ...options) {
    const {fields, time, key, submission} = job;
    if (submission) {
        return submission.command(job, options);
    }
    const words = ['XADD', streamOf(job), 'NOMKSTREAM', ...options];
    if (time && !key) {
        words.push('NOKEY');
    }
    words.push('*');
    for (const [name, value] of fields) {
        words.push(name, value);
    }
    // A message needs at least one field.
    if (time || fields.length === 0) {
        words.push(TIME, time ?? '0');
    }
    if (key) {
        words.push(KEY, key);
    }
    return words;
}

/** @param {NewJob} job @param {any} reply to its command @returns {string} */
const addedId = (job, reply) => (job.submission ? job.submission.onReply(reply) : reply.toString());

/** @param {Command} command */
function encodedSize(command) {
    let size = `*${command.length}\r\n`.length;
    for (const word of command) {
        const length = word instanceof Buffer ? word.length : Buffer.byteLength(String(word));
        size += `$${length}\r\n\r\n`.length + length;
    }
    return size;
}

exports.addCommand = addCommand;
exports.addedId = addedId;
exports.asJson = asJson;
exports.asMap = asMap;
exports.checkObject = checkObject;
exports.checkOptions = checkOptions;
exports.checkOptionsObject = checkOptionsObject;
exports.DEAD_SUFFIX = DEAD_SUFFIX;
exports.encode = encode;
exports.encodedSize = encodedSize;
exports.hasField = hasField;
exports.KEY = KEY;
exports.millis = millis;
exports.PLAIN_ID = PLAIN_ID;
exports.refuseExtra = refuseExtra;
exports.required = required;
exports.scheduledStream = scheduledStream;
exports.streamOf = streamOf;
exports.TIME = TIME;
exports.timeText = timeText;
exports.TYPE = TYPE;
exports.wellFormed = wellFormed;
exports.withUnits = withUnits;
