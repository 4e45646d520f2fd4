// The ring: members and messages as a picture. It does not know whether that is now or a replay.

import {draw, fill, put, still} from './dom.js';

/** @typedef {number | string} Place a member's id, or its address while the id is not known */
/** @typedef {{id: Place, look: string, word: string, detail: string, has: number, committed: number}} Shown */
/** @typedef {{from: Place, to: Place, at: number, look: string}} Message */

/**
 * @typedef {object} View
 * @property {Shown[]} members
 * @property {[Place, Place, string][]} links two members, and the line's look
 * @property {Message[]} [messages] none: those under way go on by themselves
 * @property {string} hub
 * @property {string} label
 */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {Record<'track' | 'has' | 'committed' | 'body' | 'cross' | 'id' | 'word' | 'detail', SVGElement>} Parts */

const CENTRE_X = 200;
/** From this many members on, their words stand beside them: there is no room above and below. */
const CROWD = 6;
const WIDTH = 400;
const CROWD_WIDTH = 570;

/**
 * How large the ring is drawn.
 *
 * @param {number} count
 */
function measures(count) {
    if (count === 1) {
        return {r: 33, radius: 0};
    }
    return count <= 3 ? {r: 33, radius: 112} : count < CROWD ? {r: 24, radius: 130} : {r: 20, radius: 126};
}

export class Ring {
    #svg;
    #links = draw('g', {class: 'links'});
    #dots = draw('g', {class: 'dots'});
    #nodes = draw('g');
    #hub = draw('text', {class: 'hub'});
    /** @type {Map<Place, Point>} */
    #places = new Map();
    /** @type {Map<Place, {group: SVGGElement, parts: Parts}>} */
    #members = new Map();
    #layout = '';
    #drawnLinks = '';
    #r = 0;

    /** @param {SVGSVGElement} svg */
    constructor(svg) {
        this.#svg = svg;
        svg.append(this.#links, this.#dots, this.#nodes, this.#hub);
    }

    /** @param {Place[]} ids */
    #lay(ids) {
        if (this.#layout === ids.join()) {
            return;
        }
        this.#layout = ids.join();
        this.#drawnLinks = '';
        const {r, radius} = measures(ids.length);
        this.#r = r;
        const centre = {x: CENTRE_X, y: ids.length < 3 ? r + 30 : radius + r + 56};
        // Two stand beside one another: the word between them has its place above the line.
        const start = ids.length === 2 ? -0.5 : -0.25;
        this.#places = new Map(ids.map((id, i) => {
            const angle = (i / ids.length + start) * 2 * Math.PI;
            return [id, {x: centre.x + radius * Math.cos(angle), y: centre.y + radius * Math.sin(angle)}];
        }));
        const lowest = Math.max(...[...this.#places.values()].map(place => place.y));
        const width = ids.length < CROWD ? WIDTH : CROWD_WIDTH;
        this.#svg.setAttribute('viewBox', `${CENTRE_X - width / 2} 0 ${width} ${Math.round(lowest + r + (ids.length < CROWD || ids.length % 2 === 0 ? 54 : 30))}`);
        this.#members.clear();
        this.#nodes.replaceChildren(...ids.map(id => this.#member(id, centre, ids.length)));
        this.#dots.replaceChildren();
        this.#hub.classList.toggle('none', ids.length === 1);
        fill(this.#hub, {x: centre.x, y: centre.y + (ids.length === 2 ? -14 : ids.length === 3 ? 14 : 7)});
    }

    /**
     * @param {Place} id
     * @param {Point} centre
     * @param {number} count
     */
    #member(id, centre, count) {
        const {x, y} = this.#place(id);
        const at = {cx: x, cy: y};
        const arc = this.#r + 9;
        const turn = {...at, r: arc, pathLength: 100, transform: `rotate(-90 ${x} ${y})`};
        const words = count < CROWD || Math.abs(x - centre.x) < 1 ? this.#aboveOrBelow(x, y, y < centre.y - 1) : this.#beside(x, y, Math.sign(x - centre.x));
        const size = this.#r / 33;
        const cross = [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([a, b]) => `M${x + a * 11 * size} ${y + b * 11 * size}l${a * 20 * size} ${b * 20 * size}`);
        const parts = {
            track: draw('circle', {...at, r: arc, class: 'track'}),
            has: draw('circle', {...turn, class: 'has'}),
            committed: draw('circle', {...turn, class: 'committed'}),
            body: draw('circle', {...at, r: this.#r, class: 'body'}),
            cross: draw('path', {class: 'cross', d: cross.join('')}),
            id: draw('text', {x, y: y + 8, class: 'id'}, typeof id === 'number' ? String(id) : '?'),
            word: draw('text', {...words, class: 'word'}),
            detail: draw('text', {...words, y: words.y + (count < CROWD ? 16.5 : 15), class: 'detail'}),
        };
        const group = draw('g', {}, ...Object.values(parts));
        this.#members.set(id, {group, parts});
        return group;
    }

    /**
     * @param {number} x
     * @param {number} y
     * @param {boolean} isAbove
     */
    #aboveOrBelow(x, y, isAbove) {
        const arc = this.#r + 9;
        return {x, y: isAbove ? y - arc - 27 : y + arc + 23, 'text-anchor': 'middle'};
    }

    /**
     * @param {number} x
     * @param {number} y
     * @param {number} side -1 on the left, 1 on the right
     */
    #beside(x, y, side) {
        return {x: x + side * (this.#r + 19), y: y - 1, 'text-anchor': side > 0 ? 'start' : 'end'};
    }

    /** @param {Place} id */
    #place(id) {
        return this.#places.get(id) ?? {x: CENTRE_X, y: 0};
    }

    /** @param {View} view */
    show(view) {
        this.#lay(view.members.map(m => m.id));
        for (const shown of view.members) {
            const member = this.#members.get(shown.id);
            if (member) {
                const {group, parts} = member;
                group.setAttribute('class', `node ${shown.look}`);
                parts.has.setAttribute('stroke-dasharray', `${100 * shown.has} 100`);
                parts.committed.setAttribute('stroke-dasharray', `${100 * shown.committed} 100`);
                parts.has.classList.toggle('none', shown.has <= 0);
                parts.committed.classList.toggle('none', shown.committed <= 0);
                put(parts.word, shown.word);
                put(parts.detail, shown.detail);
            }
        }
        const links = view.links.join(' ');
        if (links !== this.#drawnLinks) {
            this.#drawnLinks = links;
            this.#links.replaceChildren(...view.links.map(([a, b, look]) => this.#line(a, b, 1, `link ${look}`)));
        }
        if (view.messages) {
            this.#dots.replaceChildren(...view.messages.flatMap(m => {
                const trail = this.#line(m.from, m.to, m.at, `message ${m.look}`);
                const head = {cx: trail.getAttribute('x2') ?? 0, cy: trail.getAttribute('y2') ?? 0, r: 5.5, class: `dot ${m.look}`};
                return [trail, draw('circle', head)];
            }));
        }
        put(this.#hub, view.hub);
        this.#svg.setAttribute('aria-label', view.label);
    }

    /** Takes away the messages of a replay. */
    clear() {
        this.#dots.replaceChildren();
    }

    /**
     * A line from one member towards another: all of the way, or a part of it.
     *
     * @param {Place} from
     * @param {Place} to
     * @param {number} part
     * @param {string} look
     */
    #line(from, to, part, look) {
        const [a, b] = [this.#place(from), this.#place(to)];
        const gap = (this.#r + 17) / Math.hypot(b.x - a.x, b.y - a.y);
        /** @param {number} share */
        const point = share => [a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share].map(n => n.toFixed(1));
        const [x1, y1] = point(gap);
        const [x2, y2] = point(gap + (1 - 2 * gap) * part);
        return draw('line', {x1, y1, x2, y2, class: look});
    }

    /**
     * A dot that runs by itself: one of the batches, drawn from their rate.
     *
     * @param {Place} from
     * @param {Place} to
     * @param {string} [look]
     */
    send(from, to, look = 'batch') {
        if (still.matches || document.hidden || !this.#places.has(from) || !this.#places.has(to) || this.#dots.childElementCount > 40) {
            return;
        }
        const way = this.#line(from, to, 1, '');
        const [x1, y1, x2, y2] = ['x1', 'y1', 'x2', 'y2'].map(name => Number(way.getAttribute(name)));
        const dot = draw('circle', {cx: x1, cy: y1, r: look === 'own' ? 6 : 3, class: `dot ${look}`});
        this.#dots.append(dot);
        const remove = () => dot.remove();
        dot.animate([{transform: 'none'}, {transform: `translate(${x2 - x1}px, ${y2 - y1}px)`}], {duration: 520, easing: 'ease-in-out'})
            .finished.then(remove, remove);
    }
}
