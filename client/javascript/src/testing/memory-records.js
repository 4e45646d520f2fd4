// Describes a job of the test client as a node would.

'use strict';

/** @import {Entry} from './entry.js' */
/** @import {Content, JobRecord} from '../tracked/job-record.js' */
const {encodedSize, KEY, TIME, TYPE} = require('../values/fields.js');
const {MAX_RESULT_BYTES} = require('../worker/completion.js');
const {contentOf, FIELD_PREFIX} = require('../tracked/records.js');
const {UNFINISHED} = require('../tracked/states.js');

const SERIALS_PER_MS = 1000;
const MAX_KEPT_FIELD_BYTES = 64 * 1024;

/** In any other state, a job is in the queue's own stream. @type {Record<string, string | undefined>} */
const PLACES = {scheduled: 'scheduled', dead: 'dead', done: 'outcome', canceled: 'outcome'};

/**
 * In a cluster, a recurring job has its rule in place of a time.
 * @param {Entry} entry
 */
const storedOf = ({stored, rule}) => (rule === undefined ? stored : {...stored, [TIME]: Buffer.from(rule)});

/** @param {Entry} entry @returns {Content} */
function outcomeOf({stored, run}) {
    const kept = Object.entries(stored).filter(([name]) => name !== TIME);
    const own = kept.filter(([name]) => name !== KEY && name !== TYPE);
    const fieldBytes = encodedSize(own.flatMap(([name, value]) => [FIELD_PREFIX + name, value]));
    return {
        type: stored[TYPE]?.toString(),
        stored: fieldBytes > MAX_KEPT_FIELD_BYTES ? undefined : Object.fromEntries(kept),
        result: run?.result,
        isResultDropped: Buffer.byteLength(run?.result ?? '') > MAX_RESULT_BYTES,
    };
}

/**
 * @param {Entry} entry
 * @param {JobRecord['state']} state
 * @param {number} queueAttempts
 * @returns {JobRecord}
 */
function recordOf(entry, state, queueAttempts) {
    const hasRun = state !== 'canceled';
    const position = `${PLACES[state] ?? 'queue'}:${entry.id}`;
    /** @type {Record<string, number | undefined>} */
    const nextRuns = {scheduled: entry.dueAt, retrying: entry.retryAt};
    return {
        state,
        reference: entry.jobId ?? position,
        position,
        attempts: entry.attempts ?? 0,
        progress: state === 'running' ? entry.progress : undefined,
        lastProgress: PLACES[state] === 'outcome' ? undefined : entry.lastProgress,
        maxAttempts: UNFINISHED.includes(state) ? Math.min(entry.maxAttempts ?? Infinity, queueAttempts) : undefined,
        worker: hasRun ? entry.worker : undefined,
        started: hasRun ? entry.startedAt : undefined,
        error: entry.error,
        submitted: entry.jobId ? Math.floor(Number.parseInt(entry.jobId) / SERIALS_PER_MS) : undefined,
        nextRun: nextRuns[state],
        ended: entry.endedAt,
        content: PLACES[state] === 'outcome' ? outcomeOf(entry) : contentOf(storedOf(entry)),
    };
}

exports.recordOf = recordOf;
exports.SERIALS_PER_MS = SERIALS_PER_MS;
