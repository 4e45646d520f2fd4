// Reads the records of a job's failed attempts.

'use strict';

/** @import * as api from '../../api.js' */
const {asMap, required} = require('../values/fields.js');
const {explained, notTracked} = require('../setup/remedies.js');
const {isJobId} = require('./job-store.js');

/**
 * A record's times are Unix milliseconds.
 * @typedef {object} FailureRecord
 * @property {number} attempt
 * @property {string} worker
 * @property {number} [started]
 * @property {number} ended
 * @property {boolean} timedOut
 * @property {string} [error]
 * @property {string} [stack]
 */

/** @param {string} text */
const isMessageId = text => /^\d+-\d+$/.test(text);

/** @param {string} id */
function checkedJobId(id) {
    if (!isMessageId(required(id)) && !isJobId(id)) {
        throw new TypeError(`'${id}' is not the ID of a job; pass job.id, or use job(key).failures()`);
    }
    return id;
}

/** @param {FailureRecord} record @returns {api.FailedAttempt} */
function failedAttempt({attempt, worker, started, ended, timedOut, error, stack}) {
    const startedAt = started === undefined ? undefined : new Date(started);
    const errorClass = stack?.split('\n', 1)[0];
    return {attempt, worker, startedAt, endedAt: new Date(ended), timedOut, error, errorClass, stack};
}

/** @param {unknown[]} words */
function parseFailure(words) {
    const {attempt, worker = '', started, ended, 'timed-out': timedOut, error, stack} = asMap(words);
    const texts = {worker: worker.toString(), error: error?.toString(), stack: stack?.toString()};
    return failedAttempt({attempt, started, ended, timedOut: timedOut === 1, ...texts});
}

class History {
    #link;
    #setup;

    /** @param {import('../connection/link.js').Link} link @param {import('../setup/setup.js').Setup} setup */
    constructor(link, setup) {
        this.#link = link;
        this.#setup = setup;
    }

    /**
     * Makes one attempt.
     * @param {string} queue
     * @param {string} reference or the ID of a plain job
     * @param {string} [namedGroup]
     * @returns {Promise<api.FailedAttempt[]>}
     */
    async failures(queue, reference, namedGroup) {
        try {
            const group = await this.#group(queue, reference, namedGroup);
            const records = await this.#link.call('XINFO', 'FAILURES', queue, group, reference);
            return records.map(parseFailure);
        } catch (error) {
            throw error.kind === 'forbidden' ? explained(error, queue, 'read') : error;
        }
    }

    /**
     * Only one group tracks a queue's jobs, whereas each group has its own failures of a plain job.
     * @param {string} queue
     * @param {string} reference
     * @param {string} [namedGroup]
     */
    async #group(queue, reference, namedGroup) {
        const isPlain = isMessageId(reference);
        const group = (isPlain && namedGroup) || (await this.#setup.trackingGroup(queue));
        if (!group && !isPlain) {
            throw notTracked(queue);
        }
        return group ?? this.#setup.group(queue);
    }
}

exports.checkedJobId = checkedJobId;
exports.failedAttempt = failedAttempt;
exports.History = History;
exports.isMessageId = isMessageId;
