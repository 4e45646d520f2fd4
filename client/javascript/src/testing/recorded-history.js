// The failed attempts of one queue's jobs in the test client.

'use strict';

/** @import {Entry} from './entry.js' */
/** @import {FailureRecord} from '../tracked/history.js' */
const {failedAttempt} = require('../tracked/history.js');

/** A node keeps no more for one job. */
const MAX_RECORDS = 20;

class RecordedHistory {
    /** As in a cluster, they belong to the ID of the job's message, and outlast the job. @type {Map<string, FailureRecord[]>} */
    #records = new Map();

    /** @param {Entry} entry @param {{ended: number, error?: string, stack: string}} failure */
    add({messageId, attempts = 1, worker = '', startedAt}, failure) {
        const record = {attempt: attempts, worker, started: startedAt, timedOut: false, ...failure};
        this.#records.set(messageId, [...(this.#records.get(messageId) ?? []), record].slice(-MAX_RECORDS));
    }

    /** @param {string} messageId */
    of(messageId) {
        return (this.#records.get(messageId) ?? []).map(failedAttempt);
    }

    /** @param {Entry} from @param {Entry} to the same job after its requeuing */
    move(from, to) {
        this.#records.set(to.messageId, this.#records.get(from.messageId) ?? []);
        this.#records.delete(from.messageId);
    }

    clear() {
        this.#records.clear();
    }
}

exports.RecordedHistory = RecordedHistory;
