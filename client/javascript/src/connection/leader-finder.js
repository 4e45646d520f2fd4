// Opens connections to the leader. All links of a client share one finder.

'use strict';

const {Cluster} = require('./cluster.js');
const {Connection} = require('./connection.js');
const {clientClosed, hasCode, isRetriable, JobsError} = require('../values/errors.js');
const {LeaderWatch} = require('./leader-watch.js');
const {USUAL_MS} = require('./patience.js');

/** A greeting has less time than a request, because other nodes may answer. */
const GREETING_MS = 1000;

/**
 * A refusal counts only if no other node may still become the leader.
 * @param {Map<string, Error>} troubles by address
 * @param {string[]} named the leader's address according to each node that has answered, which may be empty
 */
function searchError(troubles, named) {
    const advertised = named.findLast(Boolean);
    for (const [node, error] of troubles) {
        const isRefusal = error instanceof JobsError && !isRetriable(error);
        if (isRefusal && (named.length === 0 || node === advertised)) {
            return error;
        }
    }
    const causes = [...troubles].map(([node, error]) => `${node} ${error.message}`);
    const advice =
        `; the leader advertises ${advertised}. If this client cannot reach it there,` +
        " list every member in its servers, or use a load balancer's route to the leader";
    return new JobsError(`NOLEADER ${causes.join(', ')}${advertised ? advice : ''}`);
}

class LeaderFinder {
    #settings;
    #greetingMs = GREETING_MS;

    /** @param {import('./settings.js').Settings} settings */
    constructor(settings) {
        this.#settings = settings;
        this.cluster = new Cluster(settings.servers, settings.log);
        this.watch = new LeaderWatch(settings, this.cluster, connection => this.open(connection));
    }

    /**
     * Tries each address once.
     * @param {() => boolean} isClosed
     * @param {{ref?: boolean}} [options] of the connection
     */
    async find(isClosed, options) {
        /** @type {Map<string, Error>} */
        const troubles = new Map();
        /** @type {string[]} */
        const named = [];
        let hasTimedOut = false;
        while (!isClosed()) {
            const node = this.cluster.candidates().find(each => !troubles.has(each));
            if (!node) {
                this.#greetingMs = hasTimedOut && named.length === 0 ? this.#slowGreetingMs() : this.#greetingMs;
                throw searchError(troubles, named);
            }
            const connection = new Connection(node, this.#settings, this.#greetingMs, options);
            try {
                await this.open(connection);
                if (connection.status.isLeader && !isClosed()) {
                    this.#greetingMs = GREETING_MS;
                    connection.onOverdue = () => this.watch.onOverdue(connection);
                    return connection;
                }
                named.push(connection.status.leaderAddress);
                troubles.set(node, new Error('is not the leader'));
            } catch (error) {
                hasTimedOut ||= connection.hasTimedOut;
                troubles.set(node, error);
            }
            connection.close();
        }
        throw clientClosed();
    }

    /** If no node has answered in time, the link may only be slow. A search must still fit into a call's timeout. */
    #slowGreetingMs() {
        return Math.max(GREETING_MS, Math.min(USUAL_MS, this.#settings.timeout / 10));
    }

    /**
     * Throws unless a node of the cluster answers.
     * @param {Connection} connection
     */
    async open(connection) {
        const node = connection.address;
        try {
            await connection.open();
        } catch (error) {
            this.cluster.onNoAnswer(node);
            this.cluster.onFailure(node);
            const isReply = error instanceof JobsError && !hasCode(error, 'UNCERTAIN');
            throw this.#explain(node, isReply ? error : (connection.failure ?? error));
        }
        const objection = this.cluster.learn(node, connection.status);
        if (objection) {
            this.cluster.onFailure(node);
            throw new Error(objection);
        }
    }

    /**
     * A refusal ends a worker, so it must come from the right cluster, and not from half-written files.
     * @param {string} node
     * @param {NodeJS.ErrnoException} error
     */
    #explain(node, error) {
        // If a name has several addresses, the error has only a code.
        const message = error.message.trim() || String(error.code);
        if (!this.cluster.isVerified(node)) {
            return new Error(message);
        }
        const {tls} = this.#settings;
        if (tls && !tls.isRenewing && /wrong version number|packet length too long/.test(message)) {
            return new JobsError(`${node} does not use TLS on this port`, {kind: 'unauthenticated'});
        }
        if (tls && !tls.isRenewing && /certificate|unknown ca/i.test(message)) {
            return new JobsError(`${node}: ${message}; this client uses ${tls}`, {kind: 'unauthenticated'});
        }
        return error instanceof JobsError ? error : new Error(message);
    }
}

exports.LeaderFinder = LeaderFinder;
