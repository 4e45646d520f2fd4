// Creates and checks the consumer groups in which onDead reads dead letters. They neither trim nor copy a letter.

'use strict';

/** @import {Policy, Setup} from '../setup/setup.js' */
const {hasCode, JobsError} = require('../values/errors.js');
const {asMap, DEAD_SUFFIX} = require('../values/fields.js');
const {DEFAULT_BACKOFF_MS, DEFAULT_TIMEOUT_MS} = require('../setup/queue-options.js');
const {unless} = require('../setup/setup.js');

/** A letter is given up after so many calls, because each may crash the process with its other jobs. */
const MAX_CALLS = 10;

/** It stands in for the Setup of the worker that calls onDead. */
class DeadLetterGroups {
    #setup;
    #link;
    #group;
    /** Where a missing group starts, unless that is the end of its stream. @type {Map<string, string>} */
    #starts = new Map();

    /** @param {Setup} setup @param {import('../connection/link.js').Link} link @param {string} jobGroup */
    constructor(setup, link, jobGroup) {
        this.jobGroup = jobGroup;
        this.#setup = setup;
        this.#link = link;
        this.#group = `on-dead:${jobGroup}`;
    }

    /** @param {string} stream @returns {Promise<Policy>} */
    async policy(stream) {
        const source = await this.#setup.policy(stream.slice(0, -DEAD_SUFFIX.length), this.jobGroup);
        if (source.deadLetters !== stream) {
            const actual = `the queue '${source.queue}' sends them to '${source.deadLetters}'`;
            throw new JobsError(`onDead needs the dead letters in '${stream}', but ${actual}`);
        }
        const command = `queue create ${source.queue} --group ${source.group} --on-dead`;
        const timeout = await this.#prepare(stream, source).catch(cause => {
            const rights = `onDead needs consume on ${stream}; to create its group, grant manage, or run: ${command}`;
            throw hasCode(cause, 'NOPERM') ? new JobsError(`${cause.message}; ${rights}`, {cause}) : cause;
        });
        if (!timeout) {
            throw new JobsError(`the group '${this.#group}' of '${stream}' lacks REDELIVER; run: ${command}`);
        }
        // If the stream is deleted later, all of its letters are new.
        this.#starts.set(stream, '0');
        return {queue: stream, group: this.#group, timeout, backoff: 0, isLimited: false, attempts: MAX_CALLS};
    }

    /**
     * Returns the group's timeout.
     * @param {string} stream
     * @param {Policy} source
     */
    async #prepare(stream, source) {
        const [settings, policy] = await Promise.all([
            unless('missing', this.#link.call('XINFO', 'CONFIG', stream)),
            unless('missing', this.#link.call('XINFO', 'CONFIG', stream, this.#group)),
            // No message has this ID, so this only checks the right to consume.
            this.#link.call('XACK', stream, this.#group, '0-0'),
        ]);
        if ('trimacked' in asMap(settings)) {
            const remedy = `run: xcfgset ${stream} trimacked off`;
            throw new JobsError(`the stream '${stream}' has TRIMACKED, so onDead would delete its letters; ${remedy}`);
        }
        if (policy) {
            return Number(asMap(policy).redeliver);
        }
        const timeout = Math.min(DEFAULT_TIMEOUT_MS, source.timeout);
        await this.#create(stream, timeout);
        return timeout;
    }

    /** @param {string} stream @param {number} timeout */
    async #create(stream, timeout) {
        const start = this.#starts.get(stream) ?? '$';
        try {
            await this.#link.transaction([
                ['XGROUP', 'CREATE', stream, this.#group, start, 'MKSTREAM'],
                ['XGROUP', 'POLICY', stream, this.#group, 'REDELIVER', timeout, 'BACKOFF', DEFAULT_BACKOFF_MS],
                ['XREQUIRE', stream],
            ]);
        } catch (error) {
            if (error.kind === 'full' && start === '$') {
                // The worker runs jobs meanwhile, and their letters must not be skipped.
                const [last] = await this.#link.call('XREVRANGE', stream, '+', '-', 'COUNT', 1);
                this.#starts.set(stream, String(last?.[0] ?? 0));
            }
            if (!hasCode(error, 'BUSYGROUP')) {
                throw error;
            }
        }
    }
}

exports.DeadLetterGroups = DeadLetterGroups;
exports.MAX_CALLS = MAX_CALLS;
