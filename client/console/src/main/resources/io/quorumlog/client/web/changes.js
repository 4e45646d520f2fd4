// Membership changes, from the nodes' events.

import {read} from './said.js';

/** @typedef {import('./said.js').Told} Told */
/** @typedef {{micros: number, voters: number[], learners: number[]}} Change */

/**
 * The newest change, at the time when the first node reported it. A node also reports its members when it starts.
 *
 * @param {NodeEvent[]} history
 * @returns {Change | undefined}
 */
export function lastChange(history) {
    const started = new Set(history.filter(event => event.text.startsWith('start ')).map(event => `${event.node} ${event.number + 1}`));
    const changes = history.flatMap(({node, number, micros, text}) => {
        const said = read(text);
        return said.kind === 'members' ? [{...said, micros, isRepeat: started.has(`${node} ${number}`)}] : [];
    }).sort((a, b) => b.index - a.index || a.micros - b.micros);
    return changes[0]?.isRepeat ? undefined : changes[0];
}

/**
 * Everyone who is or was a member.
 *
 * @param {Told[]} events
 * @param {number[]} current
 */
export function everMembers(events, current) {
    const named = events.flatMap(({node, said}) => said.kind === 'members' ? [node, ...said.voters, ...said.learners] : []);
    return [...new Set([...current, ...named])].sort((a, b) => a - b);
}

/**
 * The voters as a node knew them at one of its events. The founders have no event: they are those who never were learners.
 *
 * @param {Told} event
 * @param {Told[]} events all of them, in order of time
 * @param {number[]} ids everyone who is or was a member
 */
export function votersAt(event, events, ids) {
    const own = events.filter(other => other.node === event.node);
    const until = own.findIndex(other => other.said === event.said);
    const known = own.slice(0, until).findLast(({said}) => said.kind === 'members')?.said;
    const added = events.flatMap(({said}) => said.kind === 'members' ? said.learners : []);
    return ids.filter(id => id === event.node || (known?.kind === 'members' ? known.voters.includes(id) : !added.includes(id)));
}
