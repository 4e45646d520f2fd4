// Finds the elections in what all members have said.

import {everMembers, votersAt} from './changes.js';
import {align} from './clocks.js';
import {Election} from './election.js';
import {read} from './said.js';
import {Situation} from './situation.js';

/** @typedef {import('./said.js').Told} Told */

/** An election begins behind so many quiet microseconds. */
const QUIET = 2e6;

/**
 * The term whose election an event surely belongs to; 0 where only its neighbours tell: who asks for pre-votes in term 7
 * wants to win term 8.
 *
 * @param {Told} event
 */
function termOf({said}) {
    switch (said.kind) {
        case 'vote':
        case 'commit':
            return said.term;
        case 'refusal':
            return said.isPreVote ? 0 : said.term;
        case 'role':
            return said.role === 'pre-candidate' || said.role === 'follower' && !said.leader && said.reason !== 'a later term' ? 0 : said.term;
        default:
            return 0;
    }
}

/**
 * The events of each term that had a leader: all that led to it, behind those of the leader before. They are cut by each
 * node's own order, so that clocks which differ by minutes do no harm.
 *
 * @param {Told[]} events
 * @returns {{term: number, events: Told[]}[]}
 */
function byTerm(events) {
    const won = events.flatMap(({said}) => said.kind === 'commit' || said.kind === 'role' && said.leader && said.role !== 'pre-candidate' ? [said.term] : []);
    const terms = [...new Set(won)].sort((a, b) => a - b);
    /** @type {Map<number, Told[]>} */
    const left = new Map(events.map(event => [event.node, []]));
    events.forEach(event => left.get(event.node)?.push(event));
    return terms.map(term => ({
        term,
        events: [...left.values()].flatMap(own => own.splice(0, 1 + own.findLastIndex(event => termOf(event) > 0 && termOf(event) <= term))),
    }));
}

/**
 * Where an election begins, and where its first commit is, among its term's events; null where none is known.
 *
 * @param {Told[]} events
 * @param {number} term
 */
function bounds(events, term) {
    const commit = events.findIndex(({said}) => said.kind === 'commit' && said.term === term);
    if (commit < 0) {
        return null;
    }
    const won = events.findIndex(({said}) => said.kind === 'role' && said.role === 'leader' && said.term === term);
    let begin = won < 0 ? commit : won;
    while (begin > 0 && events[begin].micros - events[begin - 1].micros < QUIET) {
        begin--;
    }
    return {begin, commit};
}

/**
 * Behind the first commit, some members may still vote, or learn who leads, before anything else happens.
 *
 * @param {Told[]} events those behind it
 * @param {number} term
 */
function stragglers(events, term) {
    const end = events.findIndex(event => event.said.kind === 'start' || termOf(event) !== term && !isPrelude(event));
    return events.slice(0, end < 0 ? events.length : end).filter(event => termOf(event) === term);
}

/** @param {Told} event */
const isTransfer = ({said}) => said.kind === 'role' && said.reason.endsWith('hands over');

/** Nodes that start and find one another. @param {Told} event */
const isPrelude = ({said}) => said.kind === 'start' || said.kind === 'other' || said.kind === 'members' || said.kind === 'peer' && said.isUp;

/**
 * Whether an event has nothing to do with the end of the old leader: members come and go, and learn who leads.
 *
 * @param {Told} event
 * @param {number} leader 0 where nobody led
 */
const isBeside = (event, leader) => isPrelude(event) || event.said.kind === 'refusal' || event.said.kind === 'peer' && event.said.peer !== leader
    || event.said.kind === 'role' && event.said.role === 'follower' && event.said.leader !== 0;

/**
 * All elections that the events tell of, the oldest first.
 *
 * @param {NodeEvent[]} history
 * @param {number[]} current IDs of the members
 * @returns {Election[]}
 */
export function electionsOf(history, current) {
    const told = history.map(event => ({...event, said: read(event.text)}));
    const ids = everMembers(told, current);
    const events = told.filter(event => ids.includes(event.node)).sort((a, b) => a.micros - b.micros || a.number - b.number);
    const first = new Map(events.toReversed().map(event => [event.node, event]));
    const situation = Situation.of(ids, id => first.get(id)?.said.kind !== 'start');
    /** @type {Election[]} */
    const elections = [];
    for (const {term, events: mixed} of byTerm(events)) {
        const {events: ordered, differ} = align(mixed);
        let found = bounds(ordered, term);
        ordered.forEach((event, i) => {
            if (found && i >= found.begin && (i === found.commit || !isBeside(event, situation.leader))) {
                const commit = ordered[found.commit];
                const voters = votersAt(commit, events, ids);
                const all = [...ordered.slice(i, found.commit + 1), ...stragglers(ordered.slice(found.commit + 1), term)]
                    .filter(({node}) => voters.includes(node));
                const election = new Election(all, situation.copy(voters), all.indexOf(commit), differ);
                const hasTakenPart = events.some(other => other.node === election.old && termOf(other) >= term);
                election.failedLeader = hasTakenPart || all.some(isTransfer) ? 0 : election.old;
                elections.push(election);
                found = null;
            }
            situation.follow(event);
        });
    }
    return elections;
}
