// What handles, listings and bulk actions need of the cluster or the test client, and how they name a job.

'use strict';

/** @import {JobRecord} from './job-record.js' */

/**
 * "changed", "uncertain", the reason for a refusal, the job's state, or an error that affects this job.
 * @typedef {string | Error} Verdict
 */
/** @typedef {{states: string[], newestFirst: boolean, count: number}} Query */
/**
 * The jobs of one queue.
 * @typedef {object} JobStore
 * @property {string} queue
 * @property {RegExp} plainId the form of the IDs that send returns
 * @property {<T>(call: Promise<T>) => Promise<T>} track makes closing wait for a call
 * @property {(references: string[], isFull: boolean) => Promise<JobRecord[]>} get
 * @property {(cursor: string, query: Query) => Promise<{cursor: string, records: JobRecord[]}>} list
 * @property {(references: string[], states: string[]) => Promise<Verdict[]>} cancel
 * @property {(reference: string, states: string[]) => Promise<Verdict>} cancelWithEarlier also the key's earlier jobs
 * @property {(references: string[], states: string[]) => Promise<Verdict[]>} retry
 * @property {(key: string) => Promise<string | undefined>} scheduledPosition of the key's scheduled message
 * @property {(position: string) => Promise<Verdict>} runNow for a rule
 * @property {(reference: string, group?: string) => Promise<import('../../api.js').FailedAttempt[]>} failures
 * @property {(waiter: import('./waiter.js').Waiter) => void} watch shows the waiter its job until the wait ends
 */

/** A node returns no more for one command. */
const MAX_RECORDS = 100;
/** A listing starts and ends with this cursor. */
const NO_CURSOR = '0';

/** @param {string} key */
const keyReference = key => `key:${key}`;

/** @param {string} reference */
const isKey = reference => reference.startsWith('key:');

/** @param {string} reference */
const isJobId = reference => /^[1-9]\d{0,17}:./s.test(reference);

/**
 * A cluster's serials have at least 16 digits, so a key such as 17:mail costs no lookup.
 * @param {string} text
 */
const isIssuedId = text => /^\d{16,18}:/.test(text);

/** @param {string} reference */
const isPosition = reference => !isKey(reference) && !isJobId(reference);

/**
 * Returns the key, or the ID of a position's message.
 * @param {string} reference
 */
const suffixOf = reference => reference.slice(reference.indexOf(':') + 1);

/**
 * Returns whether it is a key that has the form of a job's ID.
 * @param {string} reference
 */
const mayBeId = reference => isKey(reference) && isJobId(suffixOf(reference));

/** @param {string} reference @returns {{id?: string, key?: string}} */
function namesOf(reference) {
    if (isPosition(reference)) {
        return {id: suffixOf(reference)};
    }
    return {id: isKey(reference) ? undefined : reference, key: suffixOf(reference)};
}

/**
 * Like `get`, but a key that names nothing is tried as a job's ID.
 * @param {string[]} references
 * @param {(references: string[]) => Promise<JobRecord[]>} get
 */
async function find(references, get) {
    const records = await get(references);
    const unknown = [...records.keys()].filter(i => records[i].state === 'unknown' && mayBeId(references[i]));
    if (unknown.length > 0) {
        const byId = await get(unknown.map(i => suffixOf(references[i])));
        for (const [n, i] of unknown.entries()) {
            records[i] = byId[n].state === 'unknown' ? records[i] : byId[n];
        }
    }
    return records;
}

/**
 * Such an ID can't be followed: a scheduled job gets another one when it is due, and two streams can have the same.
 * @param {JobStore} store
 * @param {string} key
 */
function refusePlainId(store, key) {
    if (store.plainId.test(key)) {
        const remedy = 'add the job with submit or schedule, and cancel its key';
        throw new TypeError(`cancel needs a key, but ${key} is the ID of a plain job, which still runs; ${remedy}`);
    }
}

/**
 * Throws if the key may be a tracked job's ID, and this user lacks the right to find that out.
 * @param {JobStore} store
 * @param {string} key
 */
async function refuseHiddenId(store, key) {
    if (isIssuedId(key)) {
        await store.get([key], false).catch(error => {
            if (error.kind === 'forbidden') {
                throw error;
            }
        });
    }
}

/** @param {JobStore} store @param {Query} query */
async function* pages(store, query) {
    let cursor = NO_CURSOR;
    do {
        const page = await store.list(cursor, query);
        if (page.records.length > 0) {
            yield page.records;
        }
        cursor = page.cursor;
    } while (cursor !== NO_CURSOR);
}

exports.find = find;
exports.isIssuedId = isIssuedId;
exports.isJobId = isJobId;
exports.isKey = isKey;
exports.isPosition = isPosition;
exports.keyReference = keyReference;
exports.MAX_RECORDS = MAX_RECORDS;
exports.mayBeId = mayBeId;
exports.namesOf = namesOf;
exports.NO_CURSOR = NO_CURSOR;
exports.pages = pages;
exports.refuseHiddenId = refuseHiddenId;
exports.refusePlainId = refusePlainId;
exports.suffixOf = suffixOf;
