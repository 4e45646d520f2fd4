// Sends commands to the leader, on one connection. Only retry repeats one that may have run, so callers see every
// lost reply.

'use strict';

/** @import {Command} from './fields.js' */
const {setTimeout: sleep} = require('node:timers/promises');
const {checked, Connection} = require('./connection.js');
const {hasCode, isRetriable, JobsError, UnsafeRepeatError} = require('./errors.js');

const SILENCE_MS = 3000;
const LONGEST_SILENCE_MS = 60_000;

/**
 * The first repeat follows at once.
 * @param {number} earlierFailures
 */
const backOff = earlierFailures => sleep(Math.min(500, 25 * earlierFailures) * (0.5 + Math.random() / 2));

/** @param {number} notAfter */
function requireBefore(notAfter) {
    if (performance.now() > notAfter) {
        throw new UnsafeRepeatError('no leader was found while a repeat was safe', {kind: 'unavailable'});
    }
}

/** @param {string} node @param {Error} error */
function asTrouble(node, error) {
    if (/certificate/i.test(error.message)) {
        return new JobsError(`${node}: ${error.message}`, {kind: 'unauthenticated'});
    }
    return error;
}

/**
 * A refusal counts only if no other node may still become the leader.
 * @param {Map<string, Error>} troubles by node
 * @param {string[]} named the leaders that nodes have named
 */
function searchError(troubles, named) {
    for (const [node, error] of troubles) {
        const isRefusal = error instanceof JobsError && !isRetriable(error);
        if (isRefusal && (named.length === 0 || named.includes(node))) {
            return error;
        }
    }
    const causes = [...troubles].map(([node, error]) => `${node} ${error.message}`);
    return new JobsError(`NOLEADER ${causes.join(', ')}`);
}

class Link {
    /** The number of requests that the cluster has answered. */
    answers = 0;
    /** @type {Connection | undefined} */
    #leader;
    /** @type {Promise<Connection> | undefined} */
    #search;
    /** In the order in which they are tried. */
    #nodes;
    #isClosed = false;

    /** @param {import('./settings.js').Settings} settings */
    constructor(settings) {
        this.settings = settings;
        this.#nodes = [...settings.servers];
    }

    /**
     * Returns a reply for each command, which may be a JobsError. It sends nothing after a monotonic time.
     * @param {Command[]} commands
     */
    async pipeline(commands, notAfter = Infinity) {
        const connection = this.#leader?.isOpen ? this.#leader : await this.#connect();
        requireBefore(notAfter);
        const replies = await connection.send(commands);
        if (replies.some(reply => hasCode(reply, 'UNCERTAIN', 'NOTLEADER', 'NOLEADER', 'NOAUTH'))) {
            this.#suspect(connection);
        } else {
            this.answers++;
            connection.patienceMs = Math.max(SILENCE_MS, connection.patienceMs * 0.9);
        }
        return replies;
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
            await backOff(failures);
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
    }

    /** @param {Connection} connection */
    #suspect(connection) {
        connection.close();
        this.#nodes = [...this.#nodes.filter(node => node !== connection.address), connection.address];
    }

    /** Concurrent calls share one search. */
    #connect() {
        this.#search ??= this.#findLeader().finally(() => {
            this.#search = undefined;
        });
        return this.#search;
    }

    /** Tries each node once. */
    async #findLeader() {
        const untried = [...this.#nodes];
        /** @type {Map<string, Error>} */
        const troubles = new Map();
        /** @type {string[]} */
        const named = [];
        while (!this.#isClosed && untried.length > 0) {
            const node = /** @type {string} */ (untried.shift());
            if (troubles.has(node)) {
                continue;
            }
            const connection = new Connection(node, this.settings);
            try {
                const {status, members} = await this.#greet(connection);
                if (/^role:leader\b/m.test(status) && !this.#isClosed) {
                    this.#useLeader(connection, members);
                    return connection;
                }
                const leader = /^leader_address:(\S+)/m.exec(status)?.[1] ?? node;
                named.push(leader);
                untried.unshift(leader);
                troubles.set(node, new Error('is not the leader'));
                connection.close();
            } catch (error) {
                troubles.set(node, asTrouble(node, error));
                this.#suspect(connection);
            }
        }
        if (this.#isClosed) {
            throw new JobsError('the client is closed', {kind: 'closed'});
        }
        throw searchError(troubles, named);
    }

    /** @param {Connection} connection @param {string[]} members */
    #useLeader(connection, members) {
        const old = this.#leader;
        // If the node that timed out still leads, the link may only be too slow for large jobs.
        const isSlow = old?.hasTimedOut && old.address === connection.address;
        connection.patienceMs = isSlow ? Math.min(LONGEST_SILENCE_MS, 2 * old.patienceMs) : SILENCE_MS;
        this.#nodes = [...new Set([connection.address, ...this.settings.servers, ...members])];
        this.#leader = connection;
    }

    /** @param {Connection} connection @returns {Promise<{status: string, members: string[]}>} */
    async #greet(connection) {
        const {user, password} = this.settings;
        await connection.open();
        const commands = [['STATUS'], ['MEMBERS']];
        if (password) {
            commands.unshift(['AUTH', user ?? 'default', password]);
        }
        const replies = await connection.send(commands);
        const [members, status, login] = replies.reverse();
        // As in the CLI, a password without a user may be meant for another program.
        if (user || status instanceof Error) {
            checked(login);
        }
        return {
            status: String(checked(status)),
            members: checked(members).map((/** @type {any[]} */ row) => String(row[2])),
        };
    }
}

exports.backOff = backOff;
exports.Link = Link;
exports.requireBefore = requireBefore;
