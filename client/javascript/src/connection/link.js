// Sends commands to the leader, on one connection. Only retry repeats one that may have run, so callers see every
// lost reply.

'use strict';

/** @import {Connection} from './connection.js' */
/** @import {Command} from '../values/fields.js' */
const {setTimeout: sleep} = require('node:timers/promises');
const {checked} = require('./connection.js');
const {hasCode, isRetriable, UnsafeRepeatError} = require('../values/errors.js');
const {LeaderFinder} = require('./leader-finder.js');
const {Patience, USUAL_MS} = require('./patience.js');

const MEMBER_REFRESH_MS = 1000;

/** The links of a client share what they know, and have the same settings. @type {WeakMap<object, LeaderFinder>} */
const finders = new WeakMap();

/**
 * The first repeat follows at once.
 * @param {number} earlierFailures
 * @param {{ref?: boolean}} [options] whether the wait keeps the process alive
 */
function backOff(earlierFailures, options) {
    return sleep(Math.min(500, 25 * earlierFailures) * (0.5 + Math.random() / 2), undefined, options);
}

/** @param {number} notAfter */
function requireBefore(notAfter) {
    if (performance.now() > notAfter) {
        throw new UnsafeRepeatError('no leader was found while a repeat was safe', {kind: 'unavailable'});
    }
}

/** @param {Command} command */
function blockTime(command) {
    if (command[0] !== 'XREADGROUP') {
        return 0;
    }
    // A group or a queue may have the name of an option.
    const options = command.slice(4, command.indexOf('STREAMS', 4));
    return options.includes('BLOCK') ? Number(options[options.indexOf('BLOCK') + 1]) : 0;
}

class Link {
    /** The number of requests that the cluster has answered. */
    answers = 0;
    /** @type {Connection | undefined} */
    #leader;
    /** @type {Promise<Connection> | undefined} */
    #search;
    #finder;
    #patience = new Patience();
    #refreshedAt = 0;
    #isClosed = false;
    #ref;

    /**
     * @param {import('./settings.js').Settings} settings
     * @param {{ref?: boolean}} options whether a request keeps the process alive
     */
    constructor(settings, {ref = true} = {}) {
        this.settings = settings;
        this.#ref = ref;
        this.#finder = finders.getOrInsertComputed(settings, () => new LeaderFinder(settings));
    }

    /**
     * Returns a reply for each command, which may be a JobsError. It sends nothing after a monotonic time.
     * @param {Command[]} commands
     */
    async pipeline(commands, notAfter = Infinity) {
        const connection = this.#openLeader() ?? (await this.#connect());
        const sentAt = performance.now();
        const granted = this.#patience.at(sentAt);
        requireBefore(notAfter - (granted - USUAL_MS));
        connection.patienceMs = granted;
        connection.blockMs = blockTime(commands[0]);
        if (sentAt - this.#refreshedAt >= MEMBER_REFRESH_MS) {
            this.#refreshedAt = sentAt;
            void this.#refreshMembers(connection);
        }
        const replies = await connection.send(commands);
        if (connection.hasTimedOut || performance.now() - sentAt >= USUAL_MS) {
            this.#patience.onSlow(granted, connection.hasTimedOut);
        }
        if (replies.some(reply => hasCode(reply, 'UNCERTAIN', 'NOTLEADER', 'NOLEADER', 'NOAUTH'))) {
            connection.close();
            this.#finder.cluster.onFailure(connection.address);
        } else {
            this.answers++;
        }
        return replies;
    }

    #openLeader() {
        const leader = this.#leader;
        if (leader?.isIdle && (!leader.status.isLeader || this.#finder.cluster.isDeposed(leader.status))) {
            leader.close();
        }
        return leader?.isOpen ? leader : undefined;
    }

    /** @param {Connection} connection */
    async #refreshMembers(connection) {
        try {
            await connection.refreshStatus();
            this.#finder.cluster.learn(connection.address, connection.status);
        } catch {
            // The request behind it reports the failure.
        }
    }

    /** @param {Command} command */
    async call(...command) {
        const [reply] = await this.pipeline([command]);
        return checked(reply);
    }

    /** @param {Command[]} commands @returns {Promise<any[]>} */
    async transaction(commands, notAfter = Infinity) {
        const replies = await this.pipeline([['MULTI'], ...commands, ['EXEC']], notAfter);
        replies.forEach(checked);
        return replies.at(-1);
    }

    /**
     * Repeats an attempt through an outage, until the timeout.
     * @template T
     * @param {() => Promise<T>} attempt
     * @param {{onFailure?: (error: Error) => void, deadline?: number}} options
     */
    async retry(attempt, {onFailure, deadline = performance.now() + this.settings.timeout} = {}) {
        for (let failures = 0; ; failures++) {
            try {
                return await attempt();
            } catch (error) {
                onFailure?.(error);
                if (!isRetriable(error) || performance.now() >= deadline) {
                    throw error;
                }
            }
            await backOff(failures, {ref: this.#ref});
        }
    }

    /**
     * Retries a command that is safe to repeat.
     * @param {Command} command
     */
    ask(...command) {
        return this.retry(() => this.call(...command));
    }

    close() {
        this.#isClosed = true;
        this.#leader?.close();
        this.#finder.watch.disconnect();
    }

    /** Concurrent calls share one search. */
    #connect() {
        this.#search ??= this.#findLeader().finally(() => {
            this.#search = undefined;
        });
        return this.#search;
    }

    async #findLeader() {
        this.#leader = await this.#finder.find(() => this.#isClosed, {ref: this.#ref});
        this.#refreshedAt = performance.now();
        return this.#leader;
    }
}

exports.backOff = backOff;
exports.Link = Link;
exports.requireBefore = requireBefore;
