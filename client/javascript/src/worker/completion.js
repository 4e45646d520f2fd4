// Reports the success of a job that looks tracked, in the fullest form that the cluster accepts.

'use strict';

const {hasCode, JobsError} = require('../values/errors.js');

const MAX_RESULT_BYTES = 64 * 1024;

class Completion {
    #held;
    #result;
    #resultBytes;
    /** Why the result is dropped. @type {string | undefined} */
    #refusal;

    /** @param {{queue: string, id: string, toString: () => string}} held @param {string} [result] */
    constructor(held, result) {
        this.#held = held;
        this.#result = result;
        this.#resultBytes = Buffer.byteLength(result ?? '');
        if (this.#resultBytes > MAX_RESULT_BYTES) {
            this.#drop('the limit is 64 KiB');
        }
    }

    /** @param {string} group @param {string[]} ownerCheck @returns {import('../values/fields.js').Command} */
    command(group, ownerCheck) {
        const {queue, id} = this.#held;
        const words = ['XJOBDONE', queue, group, id, ...ownerCheck];
        if (this.#refusal) {
            return [...words, 'DROPPED', this.#resultBytes];
        }
        return this.#result === undefined ? words : [...words, 'RESULT', this.#result];
    }

    /**
     * Returns whether a smaller command should follow this reply. Failing would repeat finished work.
     * @param {unknown} reply
     */
    fallBack(reply) {
        if (!(reply instanceof JobsError) || reply.kind !== 'other' || hasCode(reply, 'CONFLICT')) {
            return false;
        }
        if (this.#result === undefined) {
            return false;
        }
        this.#drop(reply.message);
        return true;
    }

    /** @param {string} refusal */
    #drop(refusal) {
        this.#refusal = refusal;
        this.#result = undefined;
    }

    /** @param {import('../values/log.js').Log} log */
    warnIfDropped(log) {
        if (this.#refusal) {
            log.warn(`the result of ${this.#held} has ${this.#resultBytes} bytes, and is dropped: ${this.#refusal}`);
        }
    }
}

exports.Completion = Completion;
exports.MAX_RESULT_BYTES = MAX_RESULT_BYTES;
