// Sends the jobs of one queue.

/** @import * as api from '../api.js' */
import {hasCode} from './errors.js';
import {asMap, checkOptions, encode, required, scheduledStream, TIME, timeText, withUnits} from './fields.js';
import {Job} from './job.js';

/** @implements {api.Queue} */
export class Queue {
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

    /** @param {api.Fields} fields */
    send(fields) {
        return this.#add(fields);
    }

    /** @param {Iterable<api.Fields>} jobs */
    async sendAll(jobs) {
        return this.#producer.send([...jobs].map(fields => ({queue: this.name, fields: encode(fields)})));
    }

    /** @param {string} deduplicationId @param {api.Fields} fields */
    async sendOnce(deduplicationId, fields) {
        return (await this.#producer.send([{queue: this.name, fields: encode(fields)}], required(deduplicationId)))[0];
    }

    /** @param {number} delay @param {api.Fields} fields */
    async sendIn(delay, fields) {
        return this.#add(fields, timeText(delay));
    }

    /** @param {Date} time @param {api.Fields} fields */
    async sendAt(time, fields) {
        if (!(time instanceof Date)) {
            throw new TypeError('sendAt needs a Date; for a delay, use sendIn');
        }
        return this.#add(fields, timeText(time));
    }

    /** @param {string} key @param {Date | number} when @param {api.Fields} fields */
    async schedule(key, when, fields) {
        await this.#add(fields, timeText(when), required(key));
    }

    /** @param {string} key @param {{cron: string, zone: string} | {every: number}} rule @param {api.Fields} fields */
    async repeat(key, rule, fields) {
        checkOptions(rule, 'every' in rule ? 'every' : 'cron zone');
        await this.#add(
            fields,
            'every' in rule ? `every ${withUnits(rule.every)}` : `cron ${rule.cron} ${rule.zone ?? ''}`,
            required(key),
        );
    }

    /** @param {api.Fields} fields @param {string} [time] @param {string} [key] */
    async #add(fields, time, key) {
        return (await this.#producer.send([{queue: this.name, fields: encode(fields), time, key}]))[0];
    }

    /** @param {string} key */
    async cancel(key) {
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
        return isUncertain ? null : false;
    }

    /** @param {number} most */
    async scheduled(most) {
        await this.#link.retry(() => this.#setup.checked(this.name, true));
        const stream = scheduledStream(this.name);
        const found = new Map();
        let cursor = '0';
        do {
            const [next, page] = await this.#link.ask(
                'XINFO',
                'SCHEDULED',
                stream,
                Math.min(100, most - found.size),
                'CURSOR',
                cursor,
            );
            for (const [id, time] of page) {
                for (const [, words] of await this.#link.ask('XRANGE', stream, id, id)) {
                    const stored = asMap(words);
                    const rule = /^\s*(cron|every)/i.test(stored[TIME]) ? String(stored[TIME]) : undefined;
                    found.set(String(id), {
                        job: new Job(this.name, String(id), stored, async () => 0),
                        nextRun: time === null ? undefined : new Date(time),
                        rule,
                    });
                }
            }
            cursor = String(next);
        } while (cursor !== '0' && found.size < most);
        return [...found.values()];
    }
}
