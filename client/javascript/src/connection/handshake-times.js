// How long each address may take for a search's handshake. It does no I/O.

'use strict';

/** @import {Status} from './status.js' */

/** A handshake has less time than a request, because other nodes may answer. */
const USUAL_MS = 1000;
const LONGEST_MS = 8000;

/**
 * An address that no member advertises may be a tunnel to the leader.
 * @param {string} node
 * @param {Status} answer
 */
function mayLead(node, answer) {
    return answer.leaderId !== 0 && (node === answer.leaderAddress || ![...answer.members.values()].includes(node));
}

class HandshakeTimes {
    /** @type {Map<string, number>} */
    #times = new Map();

    /**
     * Only a node that may lead, by this search's answers, gets more time. A silent one would delay an election.
     * @param {string} node
     * @param {Status[]} answers
     * @param {number} leftMs how long the search should last at most
     */
    of(node, answers, leftMs) {
        if (answers.length > 0 && !answers.some(answer => mayLead(node, answer))) {
            return USUAL_MS;
        }
        return Math.max(USUAL_MS, Math.min(this.#times.get(node) ?? USUAL_MS, leftMs));
    }

    /** @param {string} node @param {number} elapsedMs */
    onAnswer(node, elapsedMs) {
        this.#times.set(node, Math.min(LONGEST_MS, Math.max(USUAL_MS, 2 * elapsedMs)));
    }

    /** @param {string} node @param {number} grantedMs */
    onTimeout(node, grantedMs) {
        this.#times.set(node, Math.min(LONGEST_MS, Math.max(this.#times.get(node) ?? USUAL_MS, 2 * grantedMs)));
    }
}

exports.HandshakeTimes = HandshakeTimes;
