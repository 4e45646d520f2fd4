// The replay's controls, and its list of steps.

import {$, button, draw, make, put, still} from './dom.js';
import {clockWithZone, took, whole} from './format.js';

/** @typedef {import('./election.js').Election} Election */
/** @typedef {import('./election.js').Step} Step */

/** What stands in place of what while an election is replayed. */
const REPLAY = ['player', 'steps', 'steps-head'];
const NOW = ['story', 'overview'];

/** In the list of steps, each member has a line; this many px lie between two. */
const GAP = 22;
const NARROW_GAP = 14;

export class Player {
    #ring;
    #onLeave;
    /** @type {Election[]} */
    #elections = [];
    /** @type {Election | null} */
    #election = null;
    #position = 0;
    #isPlaying = false;
    #frame = 0;
    #scrub = $('scrub', HTMLInputElement);
    #speed = $('speed', HTMLSelectElement);
    #which = $('which', HTMLSelectElement);

    /**
     * @param {import('./ring.js').Ring} ring
     * @param {() => void} onLeave
     */
    constructor(ring, onLeave) {
        this.#ring = ring;
        this.#onLeave = onLeave;
        $('play').addEventListener('click', () => this.#isPlaying ? this.#pause() : this.play());
        $('back').addEventListener('click', () => this.#step(-1));
        $('forward').addEventListener('click', () => this.#step(1));
        $('leave').addEventListener('click', () => this.#close());
        this.#speed.addEventListener('change', () => this.#tellSpeed());
        this.#which.addEventListener('change', () => this.open(this.#elections, Number(this.#which.value)));
        this.#scrub.addEventListener('input', () => {
            this.#pause();
            this.#go(Number(this.#scrub.value) / 1000 * (this.#election?.plays ?? 0));
        });
        $('stage').addEventListener('keydown', event => this.#onKey(event));
    }

    get isOpen() {
        return this.#election !== null;
    }

    /** @param {KeyboardEvent} event */
    #onKey(event) {
        const target = /** @type {Element} */ (event.target);
        if (!this.#election || target.matches('select') || event.ctrlKey || event.altKey || event.metaKey) {
            return;
        }
        const last = this.#election.steps.length - 1;
        /** @type {Record<string, () => void>} */
        const keys = {
            ArrowLeft: () => this.#step(-1), ArrowRight: () => this.#step(1), Escape: () => this.#close(),
            Home: () => this.#jump(0), End: () => this.#jump(last),
        };
        if (event.key === ' ' && !target.matches('button')) {
            keys[' '] = () => this.#isPlaying ? this.#pause() : this.play();
        }
        if (keys[event.key]) {
            event.preventDefault();
            keys[event.key]();
        }
    }

    /**
     * @param {Election[]} elections
     * @param {number} [number]
     */
    open(elections, number = elections.length - 1) {
        this.#pause();
        this.#elections = elections;
        const election = elections[number];
        this.#election = election;
        this.#show(true);
        put($('steps-title'), `How node ${election.winner} became the leader`);
        const differ = election.differ >= 1000 ? ` Clocks differ by at least ${Math.floor(election.differ / 1000)}\u00a0ms.` : '';
        put($('steps-about'), `Term ${election.term}, recorded at ${clockWithZone(election.start / 1000)}. It took ${took(election.micros)}; the bars show where the time went.${differ}`);
        $('which-label').hidden = elections.length < 2;
        this.#which.replaceChildren(...elections.map((e, i) => make('option', {value: i}, `Term ${e.term}, ${clockWithZone(e.start / 1000)}`)).reverse());
        this.#which.value = String(number);
        $('steps').classList.toggle('many', election.ids.length > 5);
        $('lane-heads').replaceChildren(...election.ids.map(id => make('span', {}, String(id))));
        $('step-list').replaceChildren(...election.steps.map((step, i) => this.#row(election, step, i)));
        $('ticks', SVGElement).replaceChildren(...election.steps.map(step => {
            const x = `${100 * step.playsAt / election.plays}%`;
            return draw('line', {x1: x, x2: x, y1: 0, y2: 6});
        }));
        this.#tellSpeed();
        this.#go(0);
    }

    #tellSpeed() {
        if (this.#election) {
            put($('speed-label'), `${took(this.#election.span)} in ${Math.round(this.#election.plays / 1000 / Number(this.#speed.value))} s`);
        }
    }

    #close() {
        this.#pause();
        this.#election = null;
        this.#show(false);
        this.#ring.clear();
        this.#onLeave();
    }

    /** @param {boolean} isReplay */
    #show(isReplay) {
        $('stage').classList.toggle('replay', isReplay);
        REPLAY.forEach(id => $(id).hidden = !isReplay);
        NOW.forEach(id => $(id).hidden = isReplay);
    }

    /**
     * One step: its time, a piece of the diagram of who told whom, its sentence.
     *
     * @param {Election} election
     * @param {Step} step
     * @param {number} number
     */
    #row(election, step, number) {
        const span = Math.max(1, election.span);
        const bar = draw('svg', {class: 'took', 'aria-hidden': 'true'},
            draw('rect', {x: `${98 * step.micros / span}%`, width: `${98 * step.next / span + 2}%`, height: '100%'}));
        const node = button('', () => {
            this.#pause();
            this.#jump(number);
        });
        node.append(make('span', {class: 'micros'}, `${whole.format(step.micros)} µs`, bar), lanes(election.ids, step),
            make('span', {class: 'sentence'}, step.sentence));
        return make('li', {}, node);
    }

    play() {
        const election = this.#election;
        if (!election) {
            return;
        }
        if (this.#position >= election.plays - 1) {
            this.#position = 0;
        }
        this.#isPlaying = true;
        this.#showButton();
        let last = performance.now();
        /** @param {number} now */
        const frame = now => {
            if (!this.#isPlaying) {
                return;
            }
            this.#go(this.#position + (now - last) * Number(this.#speed.value));
            last = now;
            if (this.#position >= election.plays) {
                this.#pause();
            } else {
                this.#frame = requestAnimationFrame(frame);
            }
        };
        this.#frame = requestAnimationFrame(frame);
    }

    #pause() {
        this.#isPlaying = false;
        cancelAnimationFrame(this.#frame);
        this.#showButton();
    }

    #showButton() {
        $('play').classList.toggle('playing', this.#isPlaying);
        $('play').setAttribute('aria-label', this.#isPlaying ? 'Pause' : 'Play');
    }

    /** @param {number} by */
    #step(by) {
        if (this.#election) {
            this.#pause();
            this.#jump(Math.min(this.#election.steps.length - 1, Math.max(0, this.#election.stepAt(this.#position) + by)));
        }
    }

    /** A step that is looked at by itself shows its messages under way. @param {number} number */
    #jump(number) {
        const step = this.#election?.steps[number];
        if (step) {
            this.#go(step.playsAt + step.plays * 0.72);
        }
    }

    /** @param {number} position */
    #go(position) {
        const election = this.#election;
        if (!election) {
            return;
        }
        this.#position = Math.min(position, election.plays);
        const number = election.stepAt(this.#position);
        const step = election.steps[number];
        this.#ring.show(election.view(this.#position, still.matches));
        put($('now'), step.sentence);
        put($('now-meaning'), step.meaning);
        this.#scrub.value = String(1000 * this.#position / election.plays);
        const text = `${number + 1} of ${election.steps.length}, ${whole.format(step.micros)} microseconds: ${step.sentence}`;
        if (this.#scrub.getAttribute('aria-valuetext') !== text) {
            this.#scrub.setAttribute('aria-valuetext', text);
            [...$('step-list').children].forEach((row, i) => this.#mark(row, i - number));
        }
    }

    /**
     * @param {Element} row
     * @param {number} distance from the current one
     */
    #mark(row, distance) {
        row.className = distance === 0 ? 'current' : distance < 0 ? 'past' : '';
        if (distance === 0) {
            row.firstElementChild?.setAttribute('aria-current', 'step');
        } else {
            row.firstElementChild?.removeAttribute('aria-current');
        }
    }
}

/**
 * A piece of the election's diagram: a line a member, and whom the step's node told something.
 *
 * @param {number[]} ids
 * @param {Step} step
 */
function lanes(ids, step) {
    const {event: {node, said}, before, after} = step;
    const gap = ids.length > 5 ? NARROW_GAP : GAP;
    /** @param {number} id */
    const x = id => 12 + gap * ids.indexOf(id);
    const y = 19;
    const picture = draw('svg', {class: 'lanes', width: 24 + gap * (ids.length - 1), 'aria-hidden': 'true'});
    for (const id of ids) {
        picture.append(draw('line', {x1: x(id), x2: x(id), y1: 0, y2: y, class: `lane ${before.look(id)}`}));
        picture.append(draw('line', {x1: x(id), x2: x(id), y1: y, y2: '100%', class: `lane ${after.look(id)}`}));
    }
    if (said.kind === 'peer' && !said.isUp && ids.includes(said.peer)) {
        picture.append(draw('path', {class: 'lost', d: `M${x(said.peer) - 4} ${y - 4}l8 8m0-8l-8 8`}));
    }
    for (const message of step.messages.filter(m => m.from === node)) {
        const end = x(message.to);
        const back = 4 * Math.sign(end - x(node));
        picture.append(draw('path', message.look === 'no'
            ? {class: 'tell no', d: `M${x(node)} ${y}H${end - 2 * back}m${-back / 2} -4l${back} 8m0 -8l${-back} 8`}
            : {class: 'tell', d: `M${x(node)} ${y}H${end}M${end - back} ${y - 3.5}L${end} ${y}L${end - back} ${y + 3.5}`}));
    }
    picture.append(draw('circle', {cx: x(node), cy: y, r: 4.5, class: `event ${after.member(node).role}`}));
    return picture;
}
