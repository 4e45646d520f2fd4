// Warns once of calls that succeed, but probably don't do what was meant.

'use strict';

/** @import {NewJob} from '../values/fields.js' */
const {asMap, hasField, PLAIN_ID} = require('../values/fields.js');
const {unless} = require('../setup/setup.js');

const MAX_QUEUES = 10_000;
const MAX_GROUPS = 10;

class Warnings {
    #link;
    #setup;
    /** For each queue, the ORDERBY fields that no job has lacked yet. @type {Map<string, Set<string>>} */
    #orderFields = new Map();
    /** @type {Map<string, Promise<void>>} */
    #lookups = new Map();
    #hasWarnedOfId = false;
    #hasWarnedOfOwnKey = false;

    /** @param {import('../connection/link.js').Link} link @param {import('../setup/setup.js').Setup} setup */
    constructor(link, setup) {
        this.#link = link;
        this.#setup = setup;
    }

    /**
     * This never fails, because the jobs are stored.
     * @param {NewJob[]} jobs
     */
    async onAdded(jobs) {
        for (const job of jobs) {
            if (!this.#orderFields.has(job.queue)) {
                await this.#lookUp(job.queue);
            }
            this.#checkOrder(job);
        }
    }

    /** @param {NewJob} job */
    #checkOrder(job) {
        const fields = this.#orderFields.get(job.queue) ?? new Set();
        for (const field of fields) {
            if (!hasField(job, field)) {
                fields.delete(field);
                const problem = `a job for '${job.queue}' lacks the field '${field}', by which the queue is ordered`;
                this.#link.settings.log.warn(`${problem}; all such jobs run one at a time`);
            }
        }
    }

    /**
     * Concurrent sends share one lookup.
     * @param {string} queue
     */
    #lookUp(queue) {
        if (!this.#lookups.has(queue) && this.#lookups.size < MAX_QUEUES) {
            this.#lookups.set(queue, this.#readOrderFields(queue));
        }
        return this.#lookups.get(queue);
    }

    /** @param {string} queue */
    async #readOrderFields(queue) {
        const fields = new Set();
        try {
            const groups = await unless('forbidden', this.#setup.groups(queue));
            for (const group of groups?.slice(0, MAX_GROUPS) ?? ['workers']) {
                const policy = asMap(await this.#link.call('XINFO', 'CONFIG', queue, group));
                if (policy.orderby) {
                    fields.add(String(policy.orderby));
                }
            }
        } catch {
            // The user may not see the policy, or the cluster is away.
        }
        this.#orderFields.set(queue, fields);
    }

    /** @param {import('../../api.js').Job} job */
    onOwnKeySubmitted(job) {
        if (!this.#hasWarnedOfOwnKey) {
            this.#hasWarnedOfOwnKey = true;
            const problem = `the handler of ${job} has submitted its own key for now, which adds no job`;
            this.#link.settings.log.warn(`${problem}; for another run, submit with a delay, or with until: 'started'`);
        }
    }

    /** @param {string} queue @param {string} key */
    onUnknownKey(queue, key) {
        if (PLAIN_ID.test(key) && !this.#hasWarnedOfId) {
            this.#hasWarnedOfId = true;
            const problem = `no job of '${queue}' has the key '${key}', which looks like a job's ID`;
            this.#link.settings.log.warn(`${problem}; only a job from submit can be found by its ID`);
        }
    }
}

exports.Warnings = Warnings;
