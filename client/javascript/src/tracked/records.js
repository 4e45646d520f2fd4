// Reads the messages and records that a node returns.

'use strict';

/** @import {JobRecord} from './job-record.js' */
const {asMap, KEY, TYPE} = require('../values/fields.js');
const {isJobId, suffixOf} = require('./job-store.js');

const SERIAL = Buffer.from('job-serial');
const REASON = 'dead-letter-reason';
const DELIVERIES = 'dead-letter-deliveries';
const LETTER_FIELDS = [REASON, DELIVERIES, 'dead-letter-stream', 'dead-letter-id', 'dead-letter-group'];
/** In an outcome, the job's own fields start with this. */
const FIELD_PREFIX = 'field:';

/**
 * A message looks tracked if it starts with a serial and a key. Elsewhere, job-serial is an ordinary field.
 * @param {Buffer[] | null} words
 * @returns {{jobId?: string, stored: Record<string, Buffer>}}
 */
function parseMessage(words) {
    if (words?.[0]?.length === SERIAL.length && SERIAL.equals(words[0]) && String(words[2]) === KEY) {
        const jobId = `${words[1]}:${words[3]}`;
        if (isJobId(jobId)) {
            return {jobId, stored: asMap(words.slice(2))};
        }
    }
    return {stored: asMap(words)};
}

/** @param {Record<string, Buffer>} stored */
const contentOf = stored => ({type: stored[TYPE]?.toString(), stored});

/** @param {Record<string, Buffer>} outcome */
function parseOutcome(outcome) {
    const stored = Object.create(null);
    for (const [name, value] of Object.entries(outcome)) {
        if (name.startsWith(FIELD_PREFIX)) {
            stored[name.slice(FIELD_PREFIX.length)] = value;
        } else if (name === TYPE || name === KEY) {
            stored[name] = value;
        }
    }
    const content = {
        type: stored[TYPE]?.toString(),
        stored: 'job-fields-dropped' in outcome ? undefined : stored,
        result: outcome['job-result']?.toString(),
        isResultDropped: 'job-result-dropped' in outcome,
    };
    return {attempts: Number(outcome['job-attempts']), content};
}

/**
 * Separates a job's fields from those that the cluster has added to its dead letter.
 * @param {Record<string, Buffer>} letter
 */
function splitDeadLetter(letter) {
    const [reason, deliveries, queue = '', id = '', group] = LETTER_FIELDS.map(name => letter[name]?.toString());
    const stored = Object.fromEntries(Object.entries(letter).filter(([name]) => !LETTER_FIELDS.includes(name)));
    // A rejected job that could not be moved at once has the highest possible count.
    const attempts = /^\d{1,9}$/.test(deliveries) ? Number(deliveries) : 0;
    return {death: {queue, id, attempts, reason}, group, stored};
}

/** @param {Record<string, Buffer>} letter */
function parseDeadLetter(letter) {
    const {death, stored} = splitDeadLetter(letter);
    return {attempts: death.attempts, error: death.reason, content: contentOf(stored)};
}

/** @param {string} state @param {Record<string, Buffer>} stored */
function parseContent(state, stored) {
    if (state === 'done' || state === 'canceled') {
        return parseOutcome(stored);
    }
    return state === 'dead' ? parseDeadLetter(stored) : {content: contentOf(stored)};
}

/** @param {unknown[]} words @param {string} asked the reference, unless the record is listed @returns {JobRecord} */
function parseRecord(words, asked = '') {
    const values = asMap(words);
    const state = values.state.toString();
    const position = values.position?.toString();
    const stored = values.message && parseMessage(values.message[1]).stored;
    return {
        state,
        reference: values.serial ? `${values.serial}:${stored?.[KEY] ?? suffixOf(asked)}` : (position ?? asked),
        position,
        attempts: values.attempts,
        progress: values.progress?.toString(),
        lastProgress: values['last-progress']?.toString(),
        maxAttempts: values['max-attempts'],
        worker: values.worker?.toString(),
        started: values.started,
        error: values.error?.toString(),
        submitted: values.submitted,
        nextRun: values['next-run'],
        ended: values.ended,
        ...(stored && parseContent(state, stored)),
    };
}

exports.contentOf = contentOf;
exports.FIELD_PREFIX = FIELD_PREFIX;
exports.parseMessage = parseMessage;
exports.parseRecord = parseRecord;
exports.REASON = REASON;
exports.splitDeadLetter = splitDeadLetter;
