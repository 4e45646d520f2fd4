// Asks the other members for the leader while a reply or a handshake is overdue, once for all calls.

'use strict';

const {setTimeout: sleep} = require('node:timers/promises');
const {Connection} = require('./connection.js');
const {USUAL_MS} = require('./patience.js');

const INTERVAL_MS = 25;
const PAUSE_AFTER_FAILURE_MS = 500;
/** A connection stays open, so that a leader that is often slow does not cause a handshake each time. */
const LINGER_MS = 10_000;
const SUPERSEDED = 'does not answer, and another node leads';

/** @typedef {{connection: Connection, neededAt: number}} Probe */

class LeaderWatch {
    #settings;
    #cluster;
    #open;
    /** Each address is asked on its own, because it may be silent too. @type {Map<string, Probe>} */
    #probes = new Map();

    /**
     * @param {import('./settings.js').Settings} settings
     * @param {import('./cluster.js').Cluster} cluster
     * @param {(connection: Connection) => Promise<void>} open
     */
    constructor(settings, cluster, open) {
        this.#settings = settings;
        this.#cluster = cluster;
        this.#open = open;
    }

    /**
     * Closes the connection if another node leads in a higher term.
     * @param {Connection} leader
     */
    onOverdue(leader) {
        if (this.#cluster.isDeposed(leader.status)) {
            leader.close('is no longer the leader');
            return;
        }
        this.#ask(this.#cluster.othersThan(leader.status.nodeId));
    }

    /**
     * Closes the connection if a node at another address says that it leads.
     * @param {Connection} opening
     * @param {number} startedAt
     */
    onOverdueHandshake(opening, startedAt) {
        if (this.#cluster.hasLeaderElsewhere(opening.address, startedAt)) {
            opening.close(SUPERSEDED);
            return;
        }
        this.#ask(this.#cluster.othersBeside(opening.address));
    }

    /** @param {string[]} nodes */
    #ask(nodes) {
        for (const node of nodes) {
            const probe = this.#probes.get(node) ?? this.#start(node);
            probe.neededAt = performance.now();
        }
    }

    /** @param {string} node */
    #start(node) {
        const probe = {connection: new Connection(node, this.#settings, USUAL_MS, {ref: false}), neededAt: 0};
        this.#probes.set(node, probe);
        void this.#run(probe);
        return probe;
    }

    /** @param {Probe} probe */
    async #run(probe) {
        const {connection} = probe;
        try {
            await this.#open(connection);
            while (connection.isOpen && performance.now() - probe.neededAt < LINGER_MS) {
                await sleep(INTERVAL_MS, undefined, {ref: false});
                if (performance.now() - probe.neededAt <= 2 * INTERVAL_MS) {
                    await connection.refreshStatus();
                    this.#cluster.learn(connection.address, connection.status);
                }
            }
        } catch {
            await sleep(PAUSE_AFTER_FAILURE_MS, undefined, {ref: false});
        } finally {
            connection.close();
            this.#probes.delete(connection.address);
        }
    }

    /** Closes its connections. It opens new ones if another reply is overdue. */
    disconnect() {
        this.#probes.forEach(probe => probe.connection.close());
    }
}

exports.LeaderWatch = LeaderWatch;
exports.SUPERSEDED = SUPERSEDED;
