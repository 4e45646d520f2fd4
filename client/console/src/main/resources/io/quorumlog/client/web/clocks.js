// Clocks of several machines differ. An answer may then seem to come before its question.

import {votersIn} from './said.js';

/** @typedef {import('./said.js').Told} Told */

/**
 * Which event of another node must have come before one, as far as the words tell.
 *
 * @param {Told} event
 * @param {Told[]} all
 * @returns {Told[]}
 */
function causes({node, said}, all) {
    /** @param {(other: Told) => boolean} test */
    const first = test => all.filter(other => other.node !== node && test(other)).slice(0, 1);
    /** @param {number} id @param {number} term @param {string} role */
    const became = (id, term, role) => first(({node: other, said: its}) => other === id && its.kind === 'role' && its.role === role && its.term === term);
    switch (said.kind) {
        case 'vote':
            return became(said.candidate, said.term, 'candidate');
        case 'refusal':
            // Who asks for pre-votes does so again and again: which of these questions is answered is not known.
            return said.isPreVote ? [] : became(said.candidate, said.term, 'candidate');
        case 'role': {
            if (said.role === 'follower') {
                return said.leader ? became(said.leader, said.term, 'leader') : [];
            }
            const voters = said.role === 'leader' ? votersIn(said.reason) : [];
            return voters.flatMap(voter => first(({node: other, said: its}) =>
                other === voter && its.kind === 'vote' && its.term === said.term && its.candidate === node));
        }
        default:
            return [];
    }
}

/**
 * Sets nodes' clocks forward, each by as little as will do, so that no answer comes before its question.
 *
 * @param {Told[]} events of one election
 * @returns {{events: Told[], differ: number}} in order of time; by how many microseconds clocks differ at least
 */
export function align(events) {
    const pairs = events.flatMap(event => causes(event, events).map(cause => ({from: cause.node, to: event.node, by: cause.micros - event.micros + 1})));
    /** @type {Map<number, number>} */
    const forward = new Map(events.map(event => [event.node, 0]));
    /** @param {number} node */
    const of = node => forward.get(node) ?? 0;
    // Each round settles one node more. A clock that was set meanwhile would go on for ever.
    for (let round = 0; round < forward.size; round++) {
        for (const {from, to, by} of pairs) {
            forward.set(to, Math.max(of(to), of(from) + by));
        }
    }
    const moved = events.map(event => ({...event, micros: event.micros + of(event.node)}));
    return {
        events: moved.sort((a, b) => a.micros - b.micros || (a.node === b.node ? a.number - b.number : 0)),
        differ: Math.max(0, ...pairs.map(pair => pair.by - 1)),
    };
}
