// Creates queues, and checks their settings. Each method makes one attempt.

/** @import {Command} from './fields.js' */
/** @import {QueueOptions} from '../api.js' */
import {has, JobsError} from './errors.js';
import {asMap, KEY, scheduledStream, TIME} from './fields.js';

export const REFRESH_MS = 60_000;
const LEVEL = 9;
const MAX_REMEMBERED = 10_000;

/** @param {string} stream @param {string} queue */
export const missing = (stream, queue) => new JobsError(`the stream '${stream}' does not exist; declare the queue, or run: queue create ${queue} --scheduled`);

/** @template T @param {string} code @param {Promise<T>} request */
const unless = (code, request) => request.catch(error => has(error, code) ? undefined : Promise.reject(error));

/** @param {string} queue @param {Record<string, any>} config */
function checkPurpose(queue, {'schedule-field': field = TIME, 'schedule-target': target = queue, replaceby}) {
    // An operator may have turned SCHEDULE off for a while.
    if (String(field) !== TIME || String(target) !== queue || String(replaceby) !== KEY) {
        throw new JobsError(`the stream '${scheduledStream(queue)}' serves another purpose; delete it, or give the queue another name`);
    }
}

/** @param {string} queue @param {string} group @param {QueueOptions} options @returns {Command[]} */
function newGroup(queue, group, {timeout = 30_000, backoff = Math.max(600_000, timeout), attempts = 5, maxInFlight, orderBy, rate}) {
    return [
        ['XGROUP', 'CREATE', queue, group, 0, 'MKSTREAM'],
        ['XGROUP', 'POLICY', queue, group, 'REDELIVER', timeout, 'BACKOFF', backoff, 'MAXDELIVER', attempts, 'DEADLETTER', `${queue}:dead`,
            ...maxInFlight === undefined ? [] : ['MAXPENDING', maxInFlight], ...orderBy === undefined ? [] : ['ORDERBY', orderBy]],
        ...rate ? [['XGROUP', 'RATE', queue, group, rate.jobs, rate.per]] : [],
    ];
}

export class Setup {
    #link;
    /** Concurrent sends share one request, and so keep their order. @type {Map<string, {readAt: number, config: Promise<Record<string, any>>}>} */
    #known = new Map();

    /** @param {import('./link.js').Link} link */
    constructor(link) {
        this.#link = link;
    }

    /** Returns the settings of the queue, or of its stream for scheduled jobs, if that is usable. @param {string} queue @param {boolean} isScheduled */
    checked(queue, isScheduled) {
        const stream = isScheduled ? scheduledStream(queue) : queue;
        const old = this.#known.get(stream);
        if (old && performance.now() - old.readAt < REFRESH_MS) {
            return old.config;
        }
        const config = this.#checkLevel().then(() => this.#config(stream)).then(found => {
            if (!found) {
                throw missing(stream, queue);
            }
            if (isScheduled) {
                checkPurpose(queue, found);
            }
            return found;
        });
        config.catch(() => this.#known.delete(stream));
        if (this.#known.size >= MAX_REMEMBERED) {
            this.#known.clear();
        }
        this.#known.set(stream, {readAt: performance.now(), config});
        return config;
    }

    /** @param {string} queue @param {string} [namedGroup] */
    async policy(queue, namedGroup) {
        await this.checked(queue, false);
        const groups = namedGroup ? [namedGroup] : await this.#groups(queue);
        if (groups.length !== 1) {
            throw new JobsError(`the queue '${queue}' has ${groups.length} consumer groups; ${groups.length ? 'name one of them' : 'declare it'}`);
        }
        const {redeliver, maxdeliver, maxpending} = asMap(await this.#link.call('XINFO', 'CONFIG', queue, groups[0]));
        if (!redeliver || !maxdeliver) {
            throw new JobsError(`a worker needs a group with REDELIVER and DEADLETTER; run: queue create ${queue} --group ${groups[0]} --timeout 30s --attempts 5`);
        }
        return {queue, group: groups[0], timeout: Number(redeliver), isLimited: maxpending > 0};
    }

    /** Creates what is missing, as far as the user may see that. @param {string} queue @param {QueueOptions} options */
    async declare(queue, options) {
        await this.#checkLevel();
        /** @type {Command[]} */
        const commands = [];
        const exists = await this.#config(queue);
        const groups = exists ? await unless('NOPERM', this.#groups(queue)) : [];
        const group = options.group ?? groups?.[0] ?? 'workers';
        if (groups && !groups.includes(group)) {
            commands.push(...newGroup(queue, group, options), ...exists ? [] : [['XCFGSET', queue, 'TRIMACKED', 0]]);
        } else if (groups && (options.group || groups.length === 1)) {
            await this.#logDifferences(queue, group, options);
        }
        const config = await unless('NOPERM', this.#config(scheduledStream(queue)));
        if (config) {
            checkPurpose(queue, config);
        } else if (config === null) {
            commands.push(['XCFGSET', scheduledStream(queue), 'SCHEDULE', TIME, queue, 'REPLACEBY', KEY]);
        }
        // With XREQUIRE, nothing runs if another process has created the group first.
        if (commands.length && !await unless('BUSYGROUP', this.#link.transaction([...commands, ['XREQUIRE', queue]]))) {
            await this.declare(queue, options);
        }
    }

    async #checkLevel() {
        const [level] = await this.#link.call('LEVEL');
        if (level < LEVEL) {
            throw new JobsError(`jobs need feature level ${LEVEL}, and the cluster has level ${level}; upgrade all members to 0.7 or later, and run: level ${LEVEL}`);
        }
    }

    /** Null if the stream does not exist. @param {string} stream */
    async #config(stream) {
        return await unless('ERR no such key', this.#link.call('XINFO', 'CONFIG', stream).then(asMap)) ?? null;
    }

    /** @param {string} queue @returns {Promise<string[]>} */
    async #groups(queue) {
        return (await this.#link.call('XINFO', 'GROUPS', queue)).map((/** @type {any[]} */ group) => String(asMap(group).name));
    }

    /** @param {string} queue @param {string} group @param {QueueOptions} options */
    async #logDifferences(queue, group, {timeout, backoff, attempts, maxInFlight, orderBy, rate}) {
        const actual = asMap([...await this.#link.call('XINFO', 'CONFIG', queue, group), ...rate ? await this.#link.call('XINFO', 'WAITING', queue, group, 'FULL') : []]);
        const given = {redeliver: timeout, backoff, maxdeliver: attempts, maxpending: maxInFlight, orderby: orderBy, rate: rate?.jobs, 'rate-ms': rate?.per};
        for (const [name, wanted] of Object.entries(given)) {
            if (wanted !== undefined && String(actual[name]) !== String(wanted)) {
                this.#link.settings.log.warn(`the queue '${queue}' keeps ${name}=${actual[name] ?? 'off'}, although it is declared with ${wanted}; change it with queue create`);
            }
        }
    }
}
