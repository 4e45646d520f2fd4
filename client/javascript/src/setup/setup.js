// Declares and opens queues, and checks their settings. Each method makes one attempt.

'use strict';

/** @import {QueueOptions} from '../../api.js' */
const {JobsError} = require('../values/errors.js');
const {asMap, KEY, scheduledStream, TIME} = require('../values/fields.js');
const {LazyQueues} = require('./lazy-queues.js');
const {changeQueue, missing, openQueue} = require('./queue-command.js');

/**
 * What a worker must know of a group.
 * @typedef {object} Policy
 * @property {string} queue
 * @property {string} group
 * @property {number} timeout
 * @property {number} backoff
 * @property {boolean} isLimited whether it has ORDERBY or MAXPENDING
 * @property {number} attempts
 * @property {string} [deadLetters] the stream for them, which only a group of onDead lacks
 */

const REFRESH_MS = 60_000;
/** Another client may turn tracking on at any time. */
const TRACKING_REFRESH_MS = 1000;
const MAX_REMEMBERED = 10_000;

/** @template T @param {import('../../api.js').ErrorKind} kind @param {Promise<T>} request */
async function unless(kind, request) {
    try {
        return await request;
    } catch (error) {
        if (error.kind === kind) {
            return undefined;
        }
        throw error;
    }
}

/** @param {string} queue @param {Record<string, any>} config */
function checkPurpose(queue, {'schedule-field': field = TIME, 'schedule-target': target = queue, replaceby}) {
    // An operator may have turned SCHEDULE off for a while.
    if (String(field) !== TIME || String(target) !== queue || String(replaceby) !== KEY) {
        const remedy = 'delete it, or give the queue another name';
        throw new JobsError(`the stream '${scheduledStream(queue)}' serves another purpose; ${remedy}`);
    }
}

/** @param {string} queue @param {Record<string, any>} reply of XQUEUE @returns {Policy} */
function workerPolicy(queue, reply) {
    const group = String(reply.group);
    const {redeliver, backoff = 0, maxdeliver, maxpending, deadletter} = asMap(reply.policy);
    if (!redeliver || !maxdeliver) {
        const remedy = `queue create ${queue} --group ${group} --timeout 30s --attempts 5`;
        throw new JobsError(`a worker needs a group with REDELIVER and DEADLETTER; run: ${remedy}`);
    }
    return {
        queue,
        group,
        timeout: Number(redeliver),
        backoff,
        isLimited: maxpending > 0,
        attempts: maxdeliver,
        deadLetters: String(deadletter),
    };
}

/** @param {string} queue @param {string} group */
const groupKey = (queue, group) => JSON.stringify([queue, group]);

class Setup {
    lazyQueues = new LazyQueues((queue, options) => this.declare(queue, options));
    #link;
    /**
     * Concurrent sends share one request, and so keep their order.
     * @type {Map<string, {readAt: number, config: Promise<Record<string, any>>}>}
     */
    #known = new Map();
    /** @type {Map<string, {readAt: number, answer: Promise<boolean>}>} */
    #tracking = new Map();
    /** The groups that were declared with attempts. @type {Set<string>} */
    #capped = new Set();

    /** @param {import('../connection/link.js').Link} link */
    constructor(link) {
        this.#link = link;
    }

    /**
     * Returns the settings of the queue, or of its stream for scheduled jobs, if that is usable.
     * @param {string} queue
     * @param {boolean} isScheduled
     */
    checked(queue, isScheduled) {
        const stream = isScheduled ? scheduledStream(queue) : queue;
        const old = this.#known.get(stream);
        if (old && performance.now() - old.readAt < REFRESH_MS) {
            return old.config;
        }
        const config = this.#check(stream, queue);
        config.catch(() => this.#known.delete(stream));
        if (this.#known.size >= MAX_REMEMBERED) {
            this.#known.clear();
        }
        this.#known.set(stream, {readAt: performance.now(), config});
        return config;
    }

    /** @param {string} stream @param {string} queue */
    async #check(stream, queue) {
        await this.lazyQueues.declare(queue);
        const config = await this.#config(stream);
        if (!config) {
            throw missing(stream, queue);
        }
        if (stream !== queue) {
            checkPurpose(queue, config);
        }
        return config;
    }

    /**
     * Tells whether the queue tracks jobs, as far as the user may see that.
     * @param {string} queue
     */
    isTracked(queue) {
        const old = this.#tracking.get(queue);
        if (old && performance.now() - old.readAt < TRACKING_REFRESH_MS) {
            return old.answer;
        }
        const answer = unless('forbidden', this.#config(queue)).then(config => Boolean(config?.['jobs-group']));
        answer.catch(() => this.#tracking.delete(queue));
        this.noteTracking(queue, answer);
        return answer;
    }

    /** @param {string} queue @returns {Promise<string | undefined>} */
    async trackingGroup(queue) {
        const config = await this.#config(queue);
        return config?.['jobs-group']?.toString();
    }

    /** @param {string} queue @param {Promise<boolean>} answer */
    noteTracking(queue, answer) {
        if (this.#tracking.size >= MAX_REMEMBERED) {
            this.#tracking.clear();
        }
        this.#tracking.set(queue, {readAt: performance.now(), answer});
    }

    /**
     * Checks a queue, and returns the named group, or else its only one.
     * @param {string} queue
     * @param {string} [namedGroup]
     */
    async group(queue, namedGroup) {
        await this.checked(queue, false);
        return namedGroup || String((await openQueue(this.#link, queue)).group);
    }

    /** @param {string} queue @param {string} [namedGroup] */
    async policy(queue, namedGroup) {
        await this.lazyQueues.declare(queue);
        return workerPolicy(queue, await openQueue(this.#link, queue, namedGroup || undefined));
    }

    /**
     * Raises the group's limit, unless this client has declared one, which an update would restore at each start.
     * @param {Policy} policy
     * @param {number} attempts
     */
    async allowAttempts(policy, attempts) {
        const {queue, group} = policy;
        if (attempts <= policy.attempts || this.#capped.has(groupKey(queue, group))) {
            return policy;
        }
        return workerPolicy(queue, await changeQueue(this.#link, 'OPEN', queue, {GROUP: group, MINDELIVER: attempts}));
    }

    /** @param {string} queue @param {QueueOptions} options */
    declareLater(queue, options) {
        this.lazyQueues.add(queue, options);
        this.#known.delete(queue);
        this.#known.delete(scheduledStream(queue));
    }

    /** @param {string} queue @param {QueueOptions} options */
    async declare(queue, options) {
        const {group} = await changeQueue(this.#link, options.update ? 'UPDATE' : 'DECLARE', queue, {
            GROUP: options.group,
            REDELIVER: options.timeout,
            BACKOFF: options.backoff,
            MAXDELIVER: options.attempts,
            MAXPENDING: options.maxInFlight,
            UNORDERED: options.strictOrder === false ? 1 : undefined,
            ORDERBY: options.orderBy,
            TRIMACKED: options.keepEnded,
            TRACKED: options.tracked ? 1 : undefined,
            'JOBS-MAXAGE': options.keepResults,
            KEEPLAST: options.keepDead,
            RATE: options.rate?.jobs,
            'RATE-MS': options.rate?.per,
            SCHEDULED: 1,
        });
        if (options.attempts !== undefined && group) {
            this.#capped.add(groupKey(queue, String(group)));
        }
        this.#tracking.delete(queue);
    }

    /**
     * Null if the stream does not exist.
     * @param {string} stream
     */
    async #config(stream) {
        const words = await unless('missing', this.#link.call('XINFO', 'CONFIG', stream));
        return words ? asMap(words) : null;
    }

    /** @param {string} queue @returns {Promise<string[]>} */
    async groups(queue) {
        /** @type {any[][]} */
        const groups = await this.#link.call('XINFO', 'GROUPS', queue);
        return groups.map(group => String(asMap(group).name));
    }
}

exports.REFRESH_MS = REFRESH_MS;
exports.Setup = Setup;
exports.unless = unless;
