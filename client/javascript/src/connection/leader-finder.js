// Opens connections to the leader. All links of a client share one finder.

'use strict';

/** @import {Status} from './status.js' */
const {Cluster} = require('./cluster.js');
const {Connection} = require('./connection.js');
const {clientClosed, hasCode, isRetriable, JobsError} = require('../values/errors.js');
const {HandshakeTimes} = require('./handshake-times.js');
const {LeaderWatch, SUPERSEDED} = require('./leader-watch.js');

/**
 * A refusal counts only if no other node may still become the leader.
 * @param {Map<string, Error>} troubles by address
 * @param {Status[]} answers
 */
function searchError(troubles, answers) {
    const advertised = answers.map(answer => answer.leaderAddress).findLast(Boolean);
    for (const [node, error] of troubles) {
        const isRefusal = error instanceof JobsError && !isRetriable(error);
        if (isRefusal && (answers.length === 0 || node === advertised)) {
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
    #handshakeTimes = new HandshakeTimes();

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
        /** @type {Status[]} */
        const answers = [];
        // Nothing else ends a search, so it must fit into a call's timeout.
        const deadline = performance.now() + this.#settings.timeout / 3;
        while (!isClosed()) {
            const node = this.cluster.candidates().find(each => !troubles.has(each));
            if (!node) {
                throw searchError(troubles, answers);
            }
            const startedAt = performance.now();
            const grantedMs = this.#handshakeTimes.of(node, answers, deadline - startedAt);
            const connection = new Connection(node, this.#settings, grantedMs, options);
            connection.onOverdue = () => {
                if (!isClosed()) {
                    this.watch.onOverdueHandshake(connection, startedAt);
                }
            };
            try {
                await this.open(connection);
                this.#handshakeTimes.onAnswer(node, performance.now() - startedAt);
                if (connection.status.isLeader && !isClosed()) {
                    connection.onOverdue = () => this.watch.onOverdue(connection);
                    return connection;
                }
                answers.push(connection.status);
                troubles.set(node, new Error('is not the leader'));
            } catch (error) {
                if (connection.hasTimedOut) {
                    this.#handshakeTimes.onTimeout(node, grantedMs);
                }
                troubles.set(node, error);
            }
            connection.close();
        }
        throw clientClosed();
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
            // A node that has not had its time keeps its say in the cluster's ID.
            if (connection.failure?.message !== SUPERSEDED) {
                this.cluster.onNoAnswer(node);
            }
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
