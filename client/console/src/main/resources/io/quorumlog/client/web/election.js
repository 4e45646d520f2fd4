// One election: its steps, and its picture at any moment of the replay.

import {whole} from './format.js';
import {votersIn} from './said.js';
import {tell} from './telling.js';

/** @typedef {import('./said.js').Told} Told */
/** @typedef {import('./situation.js').Situation} Situation */

/**
 * A message that an event brings about, in which part of the time until the next event.
 *
 * @typedef {{from: number, to: number, look: 'ask' | 'vote' | 'no' | 'lead', begin: number, end: number}} Sent
 */

/**
 * @typedef {object} Step
 * @property {Told} event
 * @property {Situation} before
 * @property {Situation} after
 * @property {number} micros since the first step
 * @property {number} next microseconds until the next step
 * @property {number} playsAt when it is shown, in ms of the replay
 * @property {number} plays for how long
 * @property {string} sentence
 * @property {string} meaning
 * @property {Sent[]} messages
 */

const STEP_MS = 1000;
/** Shared out by real time, so that a wait for a disk feels like one. */
const WAITS_MS = 3000;

export class Election {
    /** @type {Step[]} */
    steps = [];
    /** The former leader, if its failure has caused this election and it has not been back since; otherwise 0. */
    failedLeader = 0;

    /**
     * @param {Told[]} events in order of time
     * @param {Situation} before the first of them
     * @param {number} commit which of them is the new leader's first commit
     * @param {number} differ by how many microseconds the clocks of the members differ at least
     */
    constructor(events, before, commit, differ) {
        const {said, node, micros} = events[commit];
        this.ids = before.ids;
        this.differ = differ;
        this.start = events[0].micros;
        this.micros = micros - this.start;
        this.span = events[events.length - 1].micros - this.start;
        this.term = said.kind === 'commit' ? said.term : 0;
        this.winner = node;
        this.old = before.leader;
        const isStep = events.map((event, i) => !isNoise(event, events.slice(0, i)));
        let situation = before;
        let playing = 0;
        events.forEach((event, i) => {
            const after = situation.copy();
            after.follow(event);
            if (!isStep[i]) {
                situation = after;
                return;
            }
            const following = isStep.indexOf(true, i + 1);
            const next = following < 0 ? 0 : events[following].micros - event.micros;
            const plays = STEP_MS + WAITS_MS * next / Math.max(1, this.span);
            this.steps.push({
                event, before: situation, after, next, plays, playsAt: playing, micros: event.micros - this.start,
                ...tell(event, this.ids.length), messages: this.#messages(i, events, after),
            });
            playing += plays;
            situation = after;
        });
        this.plays = playing;
    }

    /**
     * @param {number} number
     * @param {Told[]} events
     * @param {Situation} situation
     * @returns {Sent[]}
     */
    #messages(number, events, situation) {
        const {node, said} = events[number];
        const others = this.ids.filter(id => id !== node && !situation.isGone(id) && !situation.isCut(id, node));
        /** @type {(to: number, look: Sent['look'], begin?: number, end?: number, from?: number) => Sent} */
        const send = (to, look, begin = 0.05, end = 0.95, from = node) => ({from, to, look, begin, end});
        switch (said.kind) {
            case 'role': {
                if (said.role === 'pre-candidate') {
                    const next = events.slice(number + 1).find(event => event.node === node && event.said.kind === 'role')?.said;
                    const willing = next?.kind === 'role' && next.role === 'candidate' ? votersIn(next.reason) : [];
                    return others.flatMap(id => [send(id, 'ask', 0.05, 0.5), ...willing.includes(id) ? [send(node, 'vote', 0.5, 0.98, id)] : []]);
                }
                if (said.role === 'leader') {
                    return others.map(id => send(id, 'lead'));
                }
                return said.role === 'follower' && others.includes(said.leader) ? [send(said.leader, 'vote', 0.4)] : [];
            }
            case 'vote':
                return said.candidate === node ? others.map(id => send(id, 'ask', 0.5))
                    : others.filter(id => id === said.candidate).map(id => send(id, 'vote', 0.5));
            case 'refusal':
                return others.filter(id => id === said.candidate).map(id => send(id, 'no'));
            default:
                return [];
        }
    }

    /** @param {number} playing */
    stepAt(playing) {
        return Math.max(0, this.steps.findLastIndex(step => step.playsAt <= playing));
    }

    /**
     * The picture at a moment of the replay.
     *
     * @param {number} playing
     * @param {boolean} [isStill] without motion: messages have come to their ends
     * @returns {import('./ring.js').View}
     */
    view(playing, isStill = false) {
        const step = this.steps[this.stepAt(playing)];
        const part = Math.min(1, (playing - step.playsAt) / step.plays);
        const {event, after} = step;
        /** @type {[number, number, string][]} */
        const links = this.ids.flatMap((a, i) => this.ids.slice(i + 1).map(b => /** @type {[number, number, string]} */ ([a, b, after.isCut(a, b) ? 'cut' : ''])));
        const messages = step.messages.filter(m => part >= m.begin && (part < m.end || m.end > 0.9)).map(m => {
            const at = isStill ? 1 : Math.min(1, (part - m.begin) / (m.end - m.begin));
            return {...m, at: at * at * (3 - 2 * at)};
        });
        const micros = Math.round(step.micros + (isStill ? 0 : step.next * part));
        return {
            members: this.ids.map(id => {
                const isSilent = after.look(id) === 'silent';
                const isWriting = id === event.node && writes(event) && !isStill;
                return {
                    id, look: `${after.look(id)}${id === event.node ? ' acts' : ''}`, word: after.word(id), detail: isSilent ? '' : detail(after, id),
                    has: isSilent ? 0 : 1, committed: isSilent ? 0 : isWriting ? Math.min(1, part / 0.5) : 1,
                };
            }),
            links, messages, hub: `${whole.format(micros)} µs`, label: `Replay: ${step.sentence}`,
        };
    }
}

/**
 * Whether an event changes the picture, but is no step: connections that come up, and what a node says twice in a row.
 *
 * @param {Told} event
 * @param {Told[]} before
 */
function isNoise({node, said, text}, before) {
    return said.kind === 'other' || said.kind === 'members' || said.kind === 'peer' && said.isUp
        || before.findLast(event => event.node === node)?.text === text;
}

/**
 * @param {Situation} situation
 * @param {number} id
 */
function detail(situation, id) {
    const {role, term, votedFor, votedIn} = situation.member(id);
    if (votedFor && votedIn === term && role !== 'leader') {
        return `voted for ${votedFor === id ? 'itself' : votedFor}`;
    }
    return term ? `term ${term}` : '';
}

/** Votes and entries are sent when they are on disk: until then the member writes. @param {Told} event */
const writes = ({said}) => said.kind === 'vote' || said.kind === 'role' && said.role === 'follower' && said.leader !== 0;
