// Creates queues, and checks their settings. Each method makes one attempt.

'use strict';

/** @import {Command} from '../values/fields.js' */
/** @import {QueueOptions} from '../../api.js' */
const {hasCode, JobsError} = require('../values/errors.js');
const {asMap, DEAD_SUFFIX, KEY, scheduledStream, TIME} = require('../values/fields.js');
const {LazyQueues} = require('./lazy-queues.js');
const {backoffMistake, checkOrder, checkOwnOptions, declaredPolicy, DEFAULT_GROUP} = require('./queue-options.js');
const {asksForChanges, changesLimits, QueueUpdate} = require('./queue-update.js');
const {mayNotTrack} = require('./remedies.js');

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
/** The settings that the option update changes. */
const UPDATABLE = ['redeliver', 'backoff', 'maxdeliver', 'keeplast'];

/** @param {string} stream @param {string} queue */
function missing(stream, queue) {
    const remedy = `declare the queue, or run: queue create ${queue} --scheduled`;
    return new JobsError(`the stream '${stream}' does not exist; ${remedy}`, {kind: 'missing'});
}

/** @param {string} queue @param {string[]} groups */
function ambiguous(queue, groups) {
    return new JobsError(`the queue '${queue}' has ${groups.length} consumer groups; name one of them`);
}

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

/** @param {string} queue @param {string} group @param {QueueOptions} options @returns {Command[]} */
function newGroup(queue, group, options) {
    const mistake = backoffMistake(queue, options);
    if (mistake) {
        throw new JobsError(mistake);
    }
    const {maxInFlight, orderBy, rate} = options;
    const {timeout, backoff, attempts, deadLetters} = declaredPolicy(queue, options);
    const policy = ['XGROUP', 'POLICY', queue, group, 'REDELIVER', timeout, 'BACKOFF', backoff];
    policy.push('MAXDELIVER', attempts, 'DEADLETTER', deadLetters);
    if (maxInFlight !== undefined) {
        policy.push('MAXPENDING', maxInFlight);
    }
    if (options.strictOrder === false) {
        checkOrder(options);
        policy.push('UNORDERED');
    }
    if (orderBy !== undefined) {
        policy.push('ORDERBY', orderBy);
    }
    const commands = [['XGROUP', 'CREATE', queue, group, 0, 'MKSTREAM'], policy];
    if (rate) {
        commands.push(['XGROUP', 'RATE', queue, group, rate.jobs, rate.per]);
    }
    return commands;
}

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
        const groups = namedGroup ? [namedGroup] : await this.groups(queue);
        if (groups.length === 0) {
            throw new JobsError(`the queue '${queue}' has 0 consumer groups; declare it`, {kind: 'missing'});
        }
        if (groups.length > 1) {
            throw ambiguous(queue, groups);
        }
        return groups[0];
    }

    /** @param {string} queue @param {string} [namedGroup] @returns {Promise<Policy>} */
    async policy(queue, namedGroup) {
        const group = await this.group(queue, namedGroup);
        const words = await this.#link.call('XINFO', 'CONFIG', queue, group);
        const {redeliver, backoff = 0, maxdeliver, maxpending, deadletter} = asMap(words);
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

    /** @param {string} queue @param {QueueOptions} options */
    declareLater(queue, options) {
        this.lazyQueues.add(queue, options);
        this.#known.delete(queue);
        this.#known.delete(scheduledStream(queue));
    }

    /**
     * Creates what is missing, as far as the user may see that.
     * @param {string} queue
     * @param {QueueOptions} options
     */
    async declare(queue, options) {
        checkOwnOptions(options);
        await this.#createMissing(queue, options);
        this.#tracking.delete(queue);
    }

    /** @param {string} queue @param {QueueOptions} options */
    async #createMissing(queue, options) {
        /** @type {Command[]} */
        const commands = [];
        const update = new QueueUpdate(queue, options);
        const settings = await this.#config(queue);
        const groups = settings ? await this.#visibleGroups(queue, options, update) : [];
        const group = options.group ?? groups?.[0] ?? DEFAULT_GROUP;
        if (groups && !groups.includes(group)) {
            commands.push(...newGroup(queue, group, options));
            await this.#planKeepDead(queue, queue + DEAD_SUFFIX, options, update, true);
        } else if (groups && (options.group || groups.length === 1)) {
            await this.#planChanges(queue, group, options, update);
        } else if (groups && asksForChanges(options)) {
            throw ambiguous(queue, groups);
        }
        commands.push(...update.commands);
        const config = await unless('forbidden', this.#config(scheduledStream(queue)));
        // After DEL, a scheduled job creates the stream again, but without its settings.
        const wasDeleted = config && groups?.length === 0 && settings?.trimacked === undefined;
        if (!settings || wasDeleted) {
            commands.push(['XCFGSET', queue, 'TRIMACKED', options.keepEnded ?? 0]);
        } else {
            this.#compare(queue, {trimacked: options.keepEnded}, settings);
        }
        if (config) {
            checkPurpose(queue, config);
        } else if (config === null) {
            commands.push(['XCFGSET', scheduledStream(queue), 'SCHEDULE', TIME, queue, 'REPLACEBY', KEY]);
        }
        const tracking = options.tracked ? this.#planTracking(queue, options, settings, groups) : [];
        commands.push(...tracking);
        if (commands.length === 0) {
            return;
        }
        try {
            // With XREQUIRE, nothing runs if another process has created the group first.
            await this.#link.transaction([...commands, ['XREQUIRE', queue]]);
        } catch (error) {
            if (hasCode(error, 'BUSYGROUP')) {
                await this.#createMissing(queue, options);
                return;
            }
            if (hasCode(error, 'NOPERM') && tracking.length > 0) {
                throw mayNotTrack(queue, error);
            }
            throw hasCode(error, 'NOPERM') && update.commands.length > 0 ? update.forbidden(error) : error;
        }
        if (settings) {
            const tracked = tracking.length > 0 ? [`the existing queue '${queue}' now tracks jobs`] : [];
            [...update.changes, ...tracked].forEach(change => this.#link.settings.log.info(change));
        }
    }

    /**
     * Returns nothing if the user may not see them, unless that would skip an update.
     * @param {string} queue
     * @param {QueueOptions} options
     * @param {QueueUpdate} update
     */
    async #visibleGroups(queue, options, update) {
        try {
            return await this.groups(queue);
        } catch (error) {
            if (error.kind !== 'forbidden') {
                throw error;
            }
            if (asksForChanges(options)) {
                throw update.forbidden(error);
            }
            return undefined;
        }
    }

    /**
     * Compares an existing group with its declaration, and logs the differences that stay.
     * @param {string} queue
     * @param {string} group
     * @param {QueueOptions} options
     * @param {QueueUpdate} update
     */
    async #planChanges(queue, group, options, update) {
        const {timeout, backoff, attempts, maxInFlight, strictOrder, orderBy, rate} = options;
        const policy = asMap(await this.#link.call('XINFO', 'CONFIG', queue, group));
        const limits = rate ? asMap(await this.#link.call('XINFO', 'WAITING', queue, group, 'FULL')) : {};
        if (changesLimits(options)) {
            update.planPolicy(group, policy);
        } else {
            this.#compare(queue, {redeliver: timeout, backoff, maxdeliver: attempts}, policy);
        }
        const fixed = {
            maxpending: maxInFlight,
            unordered: strictOrder === false ? 1 : undefined,
            orderby: orderBy,
            rate: rate?.jobs,
            'rate-ms': rate?.per,
        };
        this.#compare(queue, fixed, {...policy, ...limits});
        await this.#planKeepDead(queue, policy.deadletter?.toString() || queue + DEAD_SUFFIX, options, update, false);
    }

    /**
     * @param {string} queue
     * @param {string} deadLetters their stream
     * @param {QueueOptions} options
     * @param {QueueUpdate} update
     * @param {boolean} isNewGroup
     */
    async #planKeepDead(queue, deadLetters, options, update, isNewGroup) {
        if (options.keepDead === undefined) {
            return;
        }
        const settings = await unless('forbidden', this.#config(deadLetters));
        if (options.update || (isNewGroup && settings?.keeplast === undefined)) {
            update.planKeepDead(deadLetters, settings?.keeplast);
        } else if (settings !== undefined) {
            this.#compare(queue, {keeplast: options.keepDead}, settings ?? {});
        }
    }

    /**
     * @param {string} queue
     * @param {QueueOptions} options
     * @param {Record<string, any> | null} settings
     * @param {string[]} groups those that exist
     * @returns {Command[]}
     */
    #planTracking(queue, {group, keepResults}, settings, groups = []) {
        if (settings?.['jobs-group']) {
            this.#compare(queue, {'jobs-group': group, 'jobs-maxage': keepResults}, settings);
            return [];
        }
        if (group === undefined && groups.length > 1) {
            throw new JobsError(`the queue '${queue}' has ${groups.length} consumer groups; name the one to track`);
        }
        const outcomes = `${queue}:outcomes`;
        const jobs = ['XCFGSET', queue, 'JOBS', group ?? groups[0] ?? DEFAULT_GROUP, scheduledStream(queue), outcomes];
        return keepResults === undefined ? [jobs] : [jobs, ['XCFGSET', outcomes, 'MAXAGE', keepResults]];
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

    /** @param {string} queue @param {Record<string, unknown>} given @param {Record<string, any>} actual */
    #compare(queue, given, actual) {
        for (const [name, wanted] of Object.entries(given)) {
            if (wanted !== undefined && String(actual[name]) !== String(wanted)) {
                const difference = `${name}=${actual[name] ?? 'off'}, although it is declared with ${wanted}`;
                const remedy = UPDATABLE.includes(name) ? 'queue create, or with the option update' : 'queue create';
                this.#link.settings.log.warn(`the queue '${queue}' keeps ${difference}; change it with ${remedy}`);
            }
        }
    }
}

exports.missing = missing;
exports.REFRESH_MS = REFRESH_MS;
exports.Setup = Setup;
exports.unless = unless;
