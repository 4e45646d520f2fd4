// Sends commands to the leader, on one connection. Only retry repeats one that may have run, so callers see every lost reply.

/** @import {Command} from './fields.js' */
import {setTimeout as sleep} from 'node:timers/promises';
import {checked, Connection} from './connection.js';
import {has, isOutage, JobsError} from './errors.js';

const SILENCE_MS = 3000;
const LONGEST_SILENCE_MS = 60_000;

/** The first repeat follows at once. @param {number} earlierFailures */
export const backOff = earlierFailures => sleep(Math.min(500, 25 * earlierFailures) * (0.5 + Math.random() / 2));

export class Link {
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

    /** Returns a reply for each command, which may be a JobsError. It sends nothing after a monotonic time. @param {Command[]} commands */
    async pipeline(commands, notAfter = Infinity) {
        const connection = this.#leader?.isOpen ? this.#leader : await (this.#search ??= this.#findLeader().finally(() => this.#search = undefined));
        if (performance.now() > notAfter) {
            throw new JobsError('no leader was found while a repeat was safe');
        }
        const replies = await connection.send(commands);
        if (replies.some(reply => has(reply, 'UNCERTAIN', 'NOTLEADER', 'NOLEADER', 'NOAUTH'))) {
            this.#suspect(connection);
        } else {
            this.answers++;
            connection.patienceMs = Math.max(SILENCE_MS, connection.patienceMs * 0.9);
        }
        return replies;
    }

    /** @param {Command} command */
    async call(...command) {
        return checked((await this.pipeline([command]))[0]);
    }

    /** @param {Command[]} commands @returns {Promise<any[]>} */
    async transaction(commands, notAfter = Infinity) {
        return (await this.pipeline([['MULTI'], ...commands, ['EXEC']], notAfter)).map(checked).at(-1);
    }

    /** Repeats an attempt through an outage, until the timeout. @template T @param {() => Promise<T>} attempt @param {(error: Error) => unknown} [onFailure] */
    async retry(attempt, onFailure, deadline = performance.now() + this.settings.timeout) {
        for (let failures = 0; ; failures++) {
            try {
                return await attempt();
            } catch (error) {
                onFailure?.(error);
                if (!isOutage(error) || performance.now() >= deadline) {
                    throw error;
                }
            }
            await backOff(failures);
        }
    }

    /** Retries a command that is safe to repeat. @param {Command} command */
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

    /** Tries each node once. A refusal counts only if no other node may still become the leader. */
    async #findLeader() {
        const untried = [...this.#nodes];
        /** @type {Map<string, Error>} */
        const troubles = new Map();
        /** @type {string[]} */
        const named = [];
        for (let node; !this.#isClosed && (node = untried.shift());) {
            if (troubles.has(node)) {
                continue;
            }
            const connection = new Connection(node, this.settings);
            try {
                const {status, members} = await this.#greet(connection);
                if (/^role:leader\b/m.test(status) && !this.#isClosed) {
                    // If the node that timed out still leads, the link may only be too slow for large jobs.
                    const old = this.#leader;
                    connection.patienceMs = old?.hasTimedOut && old.address === node ? Math.min(LONGEST_SILENCE_MS, 2 * old.patienceMs) : SILENCE_MS;
                    this.#nodes = [...new Set([node, ...this.settings.servers, ...members])];
                    return this.#leader = connection;
                }
                const leader = /^leader_address:(\S+)/m.exec(status)?.[1] ?? node;
                named.push(leader);
                untried.unshift(leader);
                troubles.set(node, new Error('is not the leader'));
                connection.close();
            } catch (error) {
                troubles.set(node, /certificate/i.test(error.message) ? new JobsError(`${node}: ${error.message}`) : error);
                this.#suspect(connection);
            }
        }
        const refusal = [...troubles].find(([node, error]) => error instanceof JobsError && !isOutage(error) && (!named.length || named.includes(node)));
        throw refusal?.[1] ?? new JobsError(this.#isClosed ? 'the client is closed' : `NOLEADER ${[...troubles].map(([node, error]) => `${node} ${error.message}`).join(', ')}`);
    }

    /** @param {Connection} connection @returns {Promise<{status: string, members: string[]}>} */
    async #greet(connection) {
        const {user, password} = this.settings;
        await connection.open();
        const [members, status, login] = (await connection.send([...password ? [['AUTH', user ?? 'default', password]] : [], ['STATUS'], ['MEMBERS']])).reverse();
        // As in the CLI, a password without a user may be meant for another program.
        if (user || status instanceof Error) {
            checked(login);
        }
        return {status: String(checked(status)), members: checked(members).map((/** @type {any[]} */ row) => String(row[2]))};
    }
}
