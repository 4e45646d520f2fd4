// What a client knows of its cluster: the ID, the members and the leader. It does no I/O.

'use strict';

/** @import {Status} from './status.js' */

/** This is enough for a usual election. */
const ELECTION_MS = 2000;

class Cluster {
    #given;
    #log;
    #id = '';
    /** What given addresses have named since the last one named our ID. @type {Map<string, string>} */
    #newIds = new Map();
    /** For the addresses at which a node of the cluster has answered. @type {Map<string, number>} */
    #nodeIds = new Map();
    /** @type {Map<number, string>} */
    #members = new Map();
    /** The latest failure comes last. @type {string[]} */
    #failed = [];
    /** The first failure since a leader has answered. @type {number | undefined} */
    #failingSince;
    #membershipIndex = 0;
    #term = 0;
    #leaderId = 0;
    /** When a node last said that it leads. */
    #ledAt = -Infinity;

    /** @param {string[]} given @param {Pick<Console, 'warn'>} log */
    constructor(given, log) {
        this.#given = new Set(given);
        this.#log = log;
    }

    /**
     * Returns why the node must not be used, or else learns from it.
     * @param {string} node
     * @param {Status} status
     */
    learn(node, status) {
        this.#vote(node, status.clusterId);
        if (!status.clusterId) {
            return 'is not known to belong to this cluster yet';
        }
        if (status.clusterId !== this.#id) {
            return `belongs to another cluster, with id ${status.clusterId} instead of ${this.#id}`;
        }
        // An uncommitted list may be replaced, so a node that has committed past it is right too.
        if (status.members.size > 0 && Math.max(status.membershipIndex, status.commitIndex) >= this.#membershipIndex) {
            this.#members = status.members;
            this.#membershipIndex = status.membershipIndex;
        }
        // A leader is believed even in a lower term, because restoring its disk takes the term back.
        if (status.isLeader || (status.leaderId && status.term > this.#term)) {
            this.#term = status.term;
            this.#leaderId = status.leaderId;
        }
        if (status.isLeader) {
            this.#failingSince = undefined;
            this.#ledAt = performance.now();
        }
        this.#nodeIds.set(node, status.nodeId);
        const known = this.#addresses();
        this.#nodeIds = new Map([...this.#nodeIds].filter(([each]) => known.includes(each)));
        this.#failed = this.#failed.filter(each => each !== node && known.includes(each));
        return undefined;
    }

    /**
     * Makes the search try this address last.
     * @param {string} node
     */
    onFailure(node) {
        this.#failed = [...this.#failed.filter(each => each !== node), node];
        this.#failingSince ??= performance.now();
    }

    /** @param {string} node */
    onNoAnswer(node) {
        this.#vote(node, '');
    }

    /** @param {string} node @param {string} clusterId */
    #vote(node, clusterId) {
        // A failure from before the new ID says nothing about the node today.
        if (!this.#given.has(node) || this.#hasLeftGiven() || (!clusterId && this.#newIds.size === 0)) {
            return;
        }
        this.#id ||= clusterId;
        if (clusterId === this.#id) {
            this.#newIds.clear();
            return;
        }
        this.#newIds.set(node, clusterId);
        const isUnanimous = [...this.#newIds.values()].every(each => !each || each === clusterId);
        if (clusterId && isUnanimous && this.#newIds.size === this.#given.size) {
            this.#log.warn(`the cluster was re-created: ${node} has cluster ID ${clusterId} instead of ${this.#id}`);
            this.#follow(clusterId);
        }
    }

    /** @param {string} clusterId */
    #follow(clusterId) {
        this.#id = clusterId;
        this.#newIds.clear();
        this.#nodeIds.clear();
        this.#members = new Map();
        this.#membershipIndex = 0;
        this.#term = 0;
        this.#leaderId = 0;
        this.#ledAt = -Infinity;
    }

    /** If their members were removed, another cluster may have got the given addresses. */
    #hasLeftGiven() {
        if ([...this.#members.values()].some(node => this.#given.has(node))) {
            return false;
        }
        const nodeIds = [...this.#given].flatMap(node => this.#nodeIds.get(node) ?? []);
        return nodeIds.length > 0 && this.#members.size > 0 && !nodeIds.some(id => this.#members.has(id));
    }

    #addresses() {
        return [...new Set([...this.#given, ...this.#members.values()])];
    }

    /** @param {string} node @param {number} nodeId */
    #isOf(node, nodeId) {
        return this.#nodeIds.has(node) ? this.#nodeIds.get(node) === nodeId : this.#members.get(nodeId) === node;
    }

    /**
     * Returns whether the address was given, or a node of the cluster has answered there.
     * @param {string} node
     */
    isVerified(node) {
        return this.#given.has(node) || this.#nodeIds.has(node);
    }

    /**
     * Behind tunnels, each advertised address may cost a timeout, and an election must not wait for those.
     * @param {string} node
     */
    #isPostponed(node) {
        if (this.isVerified(node) || !this.#failingSince || performance.now() - this.#failingSince > ELECTION_MS) {
            return false;
        }
        return [...this.#nodeIds.values()].some(nodeId => this.#isOf(node, nodeId));
    }

    /** Returns the addresses in the order of a search. One that is not verified may be out of reach. */
    candidates() {
        /** @param {string} node */
        const rank = node => (this.isVerified(node) ? 0 : 2) + (this.#isOf(node, this.#leaderId) ? 0 : 1);
        const known = this.#addresses().filter(node => !this.#isPostponed(node));
        const untroubled = known.filter(node => !this.#failed.includes(node));
        untroubled.sort((one, other) => rank(one) - rank(other));
        return [...untroubled, ...this.#failed.filter(node => known.includes(node))];
    }

    /** @param {number} nodeId */
    othersThan(nodeId) {
        return this.#addresses().filter(node => !this.#isOf(node, nodeId));
    }

    /**
     * Returns the addresses that are not known to lead to the same node as this one.
     * @param {string} node
     */
    othersBeside(node) {
        return this.othersThan(this.#nodeIds.get(node) ?? 0).filter(other => other !== node);
    }

    /**
     * Returns whether a node at another address has said since that time that it leads.
     * @param {string} node
     * @param {number} since
     */
    hasLeaderElsewhere(node, since) {
        return this.#ledAt >= since && !this.#isOf(node, this.#leaderId);
    }

    /**
     * Returns whether another node leads in a higher term, or the client follows another cluster by now.
     * @param {Status} leader
     */
    isDeposed(leader) {
        return leader.clusterId !== this.#id || (this.#term > leader.term && this.#leaderId !== leader.nodeId);
    }
}

exports.Cluster = Cluster;
