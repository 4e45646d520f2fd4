// Finds a recurring job by its key, and runs it now. Such a job is plain, so XJOBGET finds it only by its position.

'use strict';

/** @import {JobRecord} from './job-record.js' */
/** @import {JobStore, Verdict} from './job-store.js' */
const {JobsError} = require('../values/errors.js');
const {scheduledStream, TIME} = require('../values/fields.js');

/** Registering a rule again gives it a new position, perhaps between two requests. */
const MAX_LOOKUPS = 3;

/** @param {Buffer | undefined} time of a scheduled message */
const isRule = time => /^\s*(cron|every)/i.test(String(time));

/** @param {string} queue @param {string} key @param {Error} [cause] if the user may not read the schedule */
function notRecurring(queue, key, cause) {
    const problem = `the key '${key}' of '${queue}' belongs to schedule or repeat, whose jobs are not tracked`;
    const grant = cause ? `, or grant read=${scheduledStream(queue)} for the status of a recurring job` : '';
    return new JobsError(`${problem}; find it with queue.scheduled${grant}`, {cause});
}

class RecurringJobs {
    #store;

    /** @param {JobStore} store */
    constructor(store) {
        this.#store = store;
    }

    /**
     * Returns the full record of the key's rule. It throws for any other plain job.
     * @param {string} key
     * @returns {Promise<JobRecord | undefined>} nothing if the key no longer has a scheduled message
     */
    async get(key) {
        const {queue} = this.#store;
        const record = await this.#findScheduled(key).catch(error => {
            throw error.kind === 'forbidden' ? notRecurring(queue, key, error) : error;
        });
        if (record && !isRule(record.content?.stored?.[TIME])) {
            throw notRecurring(queue, key);
        }
        return record;
    }

    /** @param {string} key */
    async #findScheduled(key) {
        for (let lookups = 0; lookups < MAX_LOOKUPS; lookups++) {
            const position = await this.#store.scheduledPosition(key);
            if (!position) {
                break;
            }
            const [record] = await this.#store.get([position], true);
            if (record.state !== 'unknown') {
                return record;
            }
        }
        return undefined;
    }

    /**
     * @param {string} key of a plain scheduled message
     * @param {string[]} states
     * @returns {Promise<Verdict>}
     */
    async runByKey(key, states) {
        /** @type {Verdict} */
        let verdict = 'unknown';
        for (let lookups = 0; verdict === 'unknown' && lookups < MAX_LOOKUPS; lookups++) {
            let record;
            try {
                record = await this.#findScheduled(key);
            } catch (error) {
                return error.kind === 'forbidden' ? 'untracked' : error;
            }
            if (!record || !isRule(record.content?.stored?.[TIME])) {
                return 'untracked';
            }
            verdict = await this.run(record.reference, states);
        }
        return verdict;
    }

    /**
     * @param {string} position of a rule
     * @param {string[]} states
     * @returns {Promise<Verdict>}
     */
    async run(position, states) {
        return states.includes('scheduled') ? this.#store.runNow(position) : 'scheduled';
    }
}

exports.isRule = isRule;
exports.RecurringJobs = RecurringJobs;
