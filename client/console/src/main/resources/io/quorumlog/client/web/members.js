// The table of members, with what one can do to each. It is the ring's text alternative.

import {$, arrange, button, draw, keepFocus, make, put} from './dom.js';
import {duration, ms, whole} from './format.js';
import {isDead, keyOf, roleOf} from './cluster.js';
import {once, trigger} from './waiting.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */
/** @typedef {'lead' | 'pause' | 'resume' | 'kill' | 'restart'} Verb */

/** Columns of figures, with their names where the table has no head. */
const COLUMNS = /** @type {const} */ ({
    term: 'Term', last: 'Last entry', commit: 'Committed', behind: 'Lag', acknowledge: 'Ack (ms)', flush: 'Flush (ms)',
    space: 'Live / reclaimable (MB)', up: 'Uptime',
});

/** @type {[Verb, string][]} */
const VERBS = [['lead', 'Make leader'], ['pause', 'Pause'], ['resume', 'Resume'], ['kill', 'Kill'], ['restart', 'Restart']];

/** All buttons for one node wait together, because its actions must not overlap. @param {number | null} id */
export const nodeAction = id => `node ${id}`;

/** @param {[number | null, number | null] | undefined} value */
const pair = value => value && value[0] !== null ? `${ms(value[0])} / ${ms(value[1])}` : '–';

/**
 * @param {Member} m
 * @param {Cluster} cluster
 */
function describe(m, cluster) {
    if (!m.answers) {
        return `${m.learner ? 'learner, ' : ''}no response for ${duration(m.silentMs)}`;
    }
    return roleOf(m) === 'learner' ? `learner, ${cluster.progress(m)}%` : m.role + (m.blank ? ', blank' : '');
}

class MemberRow {
    #role = make('span');
    #problem = make('small');
    #address = make('small');
    /** @type {Map<string, HTMLElement>} */
    #figures = new Map();
    /** @type {Map<Verb, HTMLButtonElement>} */
    #buttons = new Map();

    /**
     * @param {number | null} id
     * @param {(verb: Verb) => void} act
     */
    constructor(id, act) {
        const mark = draw('svg', {viewBox: '0 0 20 20', class: 'mark', 'aria-hidden': true},
            draw('circle', {cx: 10, cy: 10, r: 7.5}), draw('path', {d: 'M6.5 6.5l7 7m0-7l-7 7'}));
        const name = id === null ? 'Node' : `Node ${id}`;
        this.node = make('tr', {role: 'row'},
            make('th', {role: 'rowheader', scope: 'row'}, make('div', {class: 'name'}, mark, make('span', {}, name, this.#address))),
            make('td', {role: 'cell', class: 'role'}, this.#role, this.#problem));
        for (const [column, label] of Object.entries(COLUMNS)) {
            const cell = make('td', {role: 'cell', class: `n ${column}`, 'data-label': label});
            this.#figures.set(column, cell);
            this.node.append(cell);
        }
        for (const [verb, label] of VERBS) {
            const node = trigger(nodeAction(id), button(label, () => act(verb), verb));
            node.setAttribute('aria-label', `${label}: node ${id}`);
            this.#buttons.set(verb, node);
        }
        this.node.append(make('td', {role: 'cell', class: 'actions'}, make('div', {class: 'buttons'}, ...this.#buttons.values())));
    }

    /**
     * @param {Member} m
     * @param {Cluster} cluster
     * @param {FiguresEvent['members'][string]} figures
     */
    show(m, cluster, figures) {
        this.node.className = m.answers ? roleOf(m) : 'silent';
        put(this.#role, describe(m, cluster));
        put(this.#address, m.address);
        put(this.#problem, m.answers ? '' : m.problem);
        const texts = m.answers ? {
            term: whole.format(m.term), last: whole.format(m.last), commit: whole.format(m.commit), behind: whole.format(cluster.longest - m.last),
            acknowledge: pair(figures.acknowledge), flush: pair(figures.flush), up: duration(m.uptimeMs),
            space: `${whole.format(Math.round(m.liveBytes / 1e6))} / ${whole.format(Math.round(m.reclaimableBytes / 1e6))}`,
        } : {};
        this.#figures.forEach((cell, column) => put(cell, new Map(Object.entries(texts)).get(column) ?? '–'));
        const canStop = cluster.isDemo && m.answers;
        const canStart = cluster.isDemo && !m.answers && m.id !== null;
        const offered = {
            lead: m.answers && !m.learner && cluster.leader !== undefined && m !== cluster.leader, pause: canStop, kill: canStop,
            resume: canStart && !isDead(m), restart: canStart && isDead(m),
        };
        keepFocus(this.node, () => this.#buttons.forEach((node, verb) => node.hidden = !offered[verb]));
    }
}

export class Members {
    #source;
    /** @type {Map<number | string, MemberRow>} */
    #rows = new Map();

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#source = source;
    }

    /**
     * @param {Cluster} cluster
     * @param {FiguresEvent['members']} figures
     */
    show(cluster, figures) {
        const rows = new Map(cluster.members.map(m => [keyOf(m), this.#rows.get(keyOf(m)) ?? new MemberRow(m.id, verb => m.id !== null && this.act(m.id, verb))]));
        this.#rows = rows;
        arrange($('members'), [...rows.values()].map(row => row.node));
        cluster.members.forEach(m => rows.get(keyOf(m))?.show(m, cluster, figures[String(m.id)] ?? {}));
    }

    /**
     * @param {number} id
     * @param {Verb} verb
     */
    act(id, verb) {
        once(nodeAction(id), async () => {
            const reply = verb === 'lead' ? await this.#source.transfer(id) : await this.#source.node(id, verb);
            $('members-note').hidden = reply.status === 200;
            put($('members-note'), reply.status === 200 ? '' : `Node ${id}: ${reply.text || `status ${reply.status}`}`);
        });
    }
}
