// Sends the jobs of one queue.

'use strict';

/** @import * as api from '../api.js' */
const {hasCode, SendError} = require('./errors.js');
const {
    asMap,
    checkOptions,
    encode,
    refuseExtra,
    required,
    scheduledStream,
    TIME,
    timeText,
    withUnits,
} = require('./fields.js');
const {Job} = require('./job.js');
const {LEVEL_0_8} = require('./setup.js');

const NO_OPTIONS = 'a job has no options, so use sendIn for a delay, sendOnce for an ID, and declare for attempts';
const OVERLAPS = ['allow', 'skip-if-waiting', 'skip-if-unfinished'];

/** @param {Buffer | undefined} time */
function ruleOf(time) {
    const text = String(time);
    return /^\s*(cron|every)/i.test(text) ? text.replace(/ skip-if-\w+$/, '') : undefined;
}

/** @implements {api.Queue} */
class Queue {
    #link;
    #setup;
    #producer;

    /**
     * @param {string} name
     * @param {string | undefined} group
     * @param {import('./link.js').Link} link
     * @param {import('./setup.js').Setup} setup
     * @param {import('./producer.js').Producer} producer
     */
    constructor(name, group, link, setup, producer) {
        this.name = required(name);
        this.group = group;
        this.#link = link;
        this.#setup = setup;
        this.#producer = producer;
    }

    /** @param {api.Fields} fields @param {unknown[]} extra */
    async send(fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        return this.#add(fields);
    }

    /** @param {Iterable<api.Fields>} jobs @param {unknown[]} extra */
    async sendAll(jobs, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        return this.#producer.send([...jobs].map(fields => ({queue: this.name, fields: encode(fields)})));
    }

    /** @param {string} deduplicationId @param {api.Fields} fields @param {unknown[]} extra */
    async sendOnce(deduplicationId, fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        return (await this.#producer.send([{queue: this.name, fields: encode(fields)}], required(deduplicationId)))[0];
    }

    /** @param {number} delay @param {api.Fields} fields @param {unknown[]} extra */
    async sendIn(delay, fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        return this.#add(fields, timeText(delay));
    }

    /** @param {Date} time @param {api.Fields} fields @param {unknown[]} extra */
    async sendAt(time, fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        if (!(time instanceof Date)) {
            throw new TypeError('sendAt needs a Date; for a delay, use sendIn');
        }
        return this.#add(fields, timeText(time));
    }

    /** @param {string} key @param {Date | number} when @param {api.Fields} fields @param {unknown[]} extra */
    async schedule(key, when, fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        await this.#add(fields, timeText(when), required(key));
    }

    /** @param {string} key @param {api.Rule} rule @param {api.Fields} fields @param {unknown[]} extra */
    async repeat(key, rule, fields, ...extra) {
        refuseExtra(extra, NO_OPTIONS);
        checkOptions(rule, 'every' in rule ? 'every overlap' : 'cron zone overlap');
        if (rule.overlap !== undefined && !OVERLAPS.includes(rule.overlap)) {
            throw new TypeError(`the overlap must be one of ${OVERLAPS.join(', ')}, not ${rule.overlap}`);
        }
        const time = 'every' in rule ? `every ${withUnits(rule.every)}` : `cron ${rule.cron} ${rule.zone ?? ''}`;
        const job = {queue: this.name, fields: encode(fields), time, key: required(key)};
        await this.#producer.calls.track(this.#addRecurring(job, rule.overlap));
    }

    /** @param {import('./fields.js').NewJob} job @param {api.Overlap} [chosen] */
    async #addRecurring(job, chosen) {
        let overlap;
        try {
            overlap = await this.#link.retry(() => this.#setup.overlap(chosen));
        } catch (error) {
            throw new SendError(error, [], 0);
        }
        const time = overlap === 'allow' ? job.time : `${job.time} ${overlap}`;
        await this.#producer.send([{...job, time}]);
    }

    /** @param {api.Fields} fields @param {string} [time] @param {string} [key] */
    async #add(fields, time, key) {
        return (await this.#producer.send([{queue: this.name, fields: encode(fields), time, key}]))[0];
    }

    /** @param {string} key */
    cancel(key) {
        return this.#producer.calls.track(this.#cancel(key));
    }

    /** @param {string} key */
    async #cancel(key) {
        let isUncertain = false;
        await this.#link.retry(() => this.#setup.checked(this.name, true));
        /** @param {Error} error */
        const onFailure = error => {
            isUncertain ||= hasCode(error, 'UNCERTAIN');
        };
        const attempt = () => this.#link.call('XCANCEL', scheduledStream(this.name), required(key));
        const count = await this.#link.retry(attempt, {onFailure});
        if (count > 0) {
            return true;
        }
        this.#producer.warnings.onNothingCanceled(this.name, key);
        return isUncertain ? null : false;
    }

    /** @param {number} most */
    async scheduled(most) {
        await this.#link.retry(() => this.#setup.checked(this.name, true));
        const stream = scheduledStream(this.name);
        const found = new Map();
        let cursor = '0';
        const options = this.#setup.knownLevel >= LEVEL_0_8 ? ['FULL'] : [];
        do {
            const count = Math.min(100, most - found.size);
            const command = ['XINFO', 'SCHEDULED', stream, count, 'CURSOR', cursor, ...options];
            const [next, page] = await this.#link.ask(...command);
            for (const [id, time, skippedRuns = 0] of page) {
                for (const [, words] of await this.#link.ask('XRANGE', stream, id, id)) {
                    const stored = asMap(words);
                    found.set(String(id), {
                        job: new Job(this.name, String(id), stored, async () => 0),
                        nextRun: time === null ? undefined : new Date(time),
                        rule: ruleOf(stored[TIME]),
                        skippedRuns,
                    });
                }
            }
            cursor = String(next);
        } while (cursor !== '0' && found.size < most);
        return [...found.values()];
    }
}

exports.Queue = Queue;
