// Opens the consumer groups in which onDead reads dead letters. They neither trim nor copy a letter.

'use strict';

/** @import {Policy} from '../setup/setup.js' */
const {hasCode, JobsError} = require('../values/errors.js');
const {asMap, DEAD_SUFFIX} = require('../values/fields.js');
const {changeQueue} = require('../setup/queue-command.js');

/** A letter is given up after so many calls, because each may crash the process with its other jobs. */
const MAX_CALLS = 10;

/** It stands in for the Setup of the worker that calls onDead. */
class DeadLetterGroups {
    #link;
    #group;
    /** Where a missing group starts, unless that is the end of its stream. @type {Map<string, string>} */
    #starts = new Map();

    /** @param {import('../connection/link.js').Link} link @param {string} jobGroup */
    constructor(link, jobGroup) {
        this.jobGroup = jobGroup;
        this.#link = link;
        this.#group = `on-dead:${jobGroup}`;
    }

    /** @param {string} stream @returns {Promise<Policy>} */
    async policy(stream) {
        await this.#checkRight(stream);
        const reply = await this.#open(stream);
        // If the stream is deleted later, all of its letters are new.
        this.#starts.set(stream, '0');
        const timeout = Number(asMap(reply['ondead-policy']).redeliver);
        return {queue: stream, group: this.#group, timeout, backoff: 0, isLimited: false, attempts: MAX_CALLS};
    }

    /**
     * No message has the ID 0-0, so acknowledging it only checks the right to consume.
     * @param {string} stream
     */
    async #checkRight(stream) {
        try {
            await this.#link.call('XACK', stream, this.#group, '0-0');
        } catch (cause) {
            const remedy = `onDead needs consume on ${stream}`;
            throw hasCode(cause, 'NOPERM') ? new JobsError(`${cause.message}; ${remedy}`, {cause}) : cause;
        }
    }

    /** @param {string} stream */
    async #open(stream) {
        const queue = stream.slice(0, -DEAD_SUFFIX.length);
        const start = this.#starts.get(stream) ?? '$';
        try {
            return await changeQueue(this.#link, 'OPEN', queue, {GROUP: this.jobGroup, ONDEAD: start});
        } catch (error) {
            if (error.kind === 'full' && start === '$') {
                // The worker runs jobs meanwhile, and their letters must not be skipped.
                const [last] = await this.#link.call('XREVRANGE', stream, '+', '-', 'COUNT', 1);
                this.#starts.set(stream, String(last?.[0] ?? 0));
            }
            throw error;
        }
    }
}

exports.DeadLetterGroups = DeadLetterGroups;
exports.MAX_CALLS = MAX_CALLS;
