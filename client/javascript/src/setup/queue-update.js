// Plans the commands for the options update and keepDead of one declaration. It does no I/O.

'use strict';

/** @import {Command} from '../values/fields.js' */
/** @import {QueueOptions} from '../../api.js' */
const {JobsError} = require('../values/errors.js');
const {declaredPolicy} = require('./queue-options.js');

/** @typedef {{timeout: number, backoff: number, attempts: number}} Limits each is 0 if it is off */

const UNITS = {timeout: ' ms', backoff: ' ms', attempts: ''};
const LIMITS = /** @type {(keyof Limits)[]} */ (Object.keys(UNITS));

/** @param {Record<string, any>} policy as XINFO CONFIG reports it @returns {Limits} */
function limitsOf({redeliver = 0, backoff = 0, maxdeliver = 0}) {
    return {timeout: Number(redeliver), backoff: Number(backoff), attempts: Number(maxdeliver)};
}

/**
 * A limit that is not given stays, even if it is off, but a backoff needs a timeout and can't be below that. As with
 * queue create, a group without a policy gets the defaults.
 * @param {string} queue
 * @param {QueueOptions} options
 * @param {Limits} old
 * @returns {Limits}
 */
function updatedLimits(queue, options, old) {
    const defaults = declaredPolicy(queue, options);
    const kept = old.timeout || old.attempts ? old : defaults;
    const keptTimeout = options.backoff === undefined ? kept.timeout : kept.timeout || defaults.timeout;
    const timeout = Number(options.timeout ?? keptTimeout);
    const keptBackoff = kept.backoff && Math.max(kept.backoff, timeout);
    if (options.backoff !== undefined && options.backoff < timeout) {
        const problem = `a backoff of ${options.backoff} ms, which is below its timeout of ${timeout} ms`;
        throw new JobsError(`the queue '${queue}' can't have ${problem}`);
    }
    const attempts = Number(options.attempts ?? kept.attempts);
    return {timeout, backoff: Number(options.backoff ?? keptBackoff), attempts};
}

/** @param {QueueOptions} options */
const changesLimits = options => Boolean(options.update) && LIMITS.some(name => options[name] !== undefined);

/** @param {QueueOptions} options */
const asksForChanges = options => changesLimits(options) || (Boolean(options.update) && options.keepDead !== undefined);

class QueueUpdate {
    /** @type {Command[]} */
    commands = [];
    /** What to log once the commands have changed an existing queue. @type {string[]} */
    changes = [];
    #queue;
    #options;
    /** The stream for which it sets keepDead. @type {string | undefined} */
    #boundedStream;

    /** @param {string} queue @param {QueueOptions} options */
    constructor(queue, options) {
        this.#queue = queue;
        this.#options = options;
    }

    /**
     * XGROUP POLICY replaces the whole policy, so the command repeats the parts that stay.
     * @param {string} group
     * @param {Record<string, any>} policy
     */
    planPolicy(group, policy) {
        const old = limitsOf(policy);
        const limits = updatedLimits(this.#queue, this.#options, old);
        const changed = LIMITS.filter(name => limits[name] !== old[name]);
        if (changed.length === 0) {
            return;
        }
        changed.forEach(name => this.#note(name, limits[name], old[name] || undefined, UNITS[name]));
        const deadLetters = policy.deadletter?.length ? policy.deadletter : declaredPolicy(this.#queue, {}).deadLetters;
        this.commands.push([
            ...['XGROUP', 'POLICY', this.#queue, group],
            ...(limits.timeout ? ['REDELIVER', limits.timeout] : []),
            ...(limits.backoff ? ['BACKOFF', limits.backoff] : []),
            ...(limits.attempts ? ['MAXDELIVER', limits.attempts, 'DEADLETTER', deadLetters] : []),
            ...(policy.maxpending ? ['MAXPENDING', policy.maxpending] : []),
            ...(policy.unordered ? ['UNORDERED'] : []),
            ...(policy.orderby?.length ? ['ORDERBY', policy.orderby] : []),
        ]);
    }

    /** @param {string} deadLetters their stream @param {number | undefined} old */
    planKeepDead(deadLetters, old) {
        const keepDead = Number(this.#options.keepDead);
        if (keepDead !== old) {
            this.#note('keepDead', keepDead, old);
            this.#boundedStream = deadLetters;
            this.commands.push(['XCFGSET', deadLetters, 'KEEPLAST', keepDead]);
        }
    }

    /** @param {string} name @param {number} value @param {number | undefined} old */
    #note(name, value, old, unit = '') {
        const change = `${name}=${value}${unit} instead of ${old === undefined ? 'off' : old + unit}`;
        this.changes.push(`the queue '${this.#queue}' now has ${change}`);
    }

    /**
     * Adds the remedy to a node's NOPERM.
     * @param {Error} cause
     */
    forbidden(cause) {
        const remedy = this.#boundedStream
            ? `keepDead needs the right manage on ${this.#queue} and ${this.#boundedStream}`
            : `the option update needs the right manage=${this.#queue}, and add on its dead letters`;
        return new JobsError(`${cause.message}; ${remedy}`, {cause});
    }
}

exports.asksForChanges = asksForChanges;
exports.changesLimits = changesLimits;
exports.QueueUpdate = QueueUpdate;
exports.updatedLimits = updatedLimits;
