// The last two minutes: appends a second, and how long a commit takes.

import {$, button, put} from './dom.js';
import {Curve} from './curve.js';
import {clockWithZone, ms, rounded} from './format.js';

/** @typedef {import('./election.js').Election} Election */

const SHOWN = 121;

export class Curves {
    #appends = new Curve($('appends', SVGSVGElement), ['appends'], false);
    #commits = new Curve($('commits', SVGSVGElement), ['p99', 'p50'], true);
    #watch;
    /** @type {Second[]} */
    #seconds = [];
    /** The second under the pointer. @type {Second | null} */
    #looked = null;
    #marked = '';

    /** @param {(number: number) => void} watch replays an election */
    constructor(watch) {
        this.#watch = watch;
        for (const curve of [this.#appends, this.#commits]) {
            curve.svg.addEventListener('pointermove', event => {
                const x = event.clientX - curve.svg.getBoundingClientRect().left;
                this.#lookAt(this.#seconds.findLast(s => curve.x(s.at) <= x + 3) ?? null);
            });
            curve.svg.addEventListener('pointerleave', () => this.#lookAt(null));
        }
    }

    /**
     * @param {Second[]} seconds further ones, or all again when the stream was opened anew
     * @param {Election[]} elections
     */
    show(seconds, elections) {
        const first = seconds[0]?.at ?? Infinity;
        this.#seconds = [...this.#seconds.filter(s => s.at < first), ...seconds].slice(-SHOWN);
        const now = this.#seconds.at(-1);
        $('curves').hidden = !this.#seconds.some(s => s.appends);
        const starts = elections.map(e => e.start / 1000);
        this.#appends.show(this.#seconds, starts);
        this.#commits.show(this.#seconds, starts);
        this.#marks(elections);
        this.#lookAt(this.#looked && this.#seconds.includes(this.#looked) ? this.#looked : null);
        this.#appends.svg.setAttribute('aria-label', `Appends per second over two minutes, now ${rounded.format(now?.appends ?? 0)}`);
        this.#commits.svg.setAttribute('aria-label', now && now.p50 !== null
            ? `Commit latency over two minutes, now p50 ${ms(now.p50)} ms, p99 ${ms(now.p99)} ms` : 'Commit latency over two minutes, no current data');
    }

    /** The figures of the second under the pointer, or of now. @param {Second | null} second */
    #lookAt(second) {
        this.#looked = second;
        this.#appends.point(second && second.at);
        this.#commits.point(second && second.at);
        const shown = second ?? this.#seconds.at(-1);
        put($('curves-title'), second ? `At ${clockWithZone(second.at)}` : 'The last two minutes');
        put($('appends-now'), shown ? rounded.format(shown.appends) : '–');
        put($('p50-now'), ms(shown?.p50));
        put($('p99-now'), ms(shown?.p99));
    }

    /** A button at the head of each election's line: it opens the replay. @param {Election[]} elections */
    #marks(elections) {
        const end = this.#seconds.at(-1)?.at ?? 0;
        const shown = elections.map((election, number) => ({election, number})).filter(({election}) => election.start / 1000 > end - 118_000);
        const key = shown.map(({election, number}) => `${number}:${election.term}`).join();
        if (this.#marked !== key) {
            this.#marked = key;
            $('marks').replaceChildren(...shown.map(({election, number}) => {
                const node = button(`Term ${election.term}`, () => this.#watch(number));
                node.setAttribute('aria-label', `Term ${election.term}: watch the election`);
                return node;
            }));
        }
        // Of those that would cover one another, the newest can be pressed; the replay's own list has all.
        let free = Infinity;
        [...$('marks').children].reverse().forEach((node, i) => {
            const x = this.#appends.x(shown[shown.length - 1 - i].election.start / 1000);
            const mark = /** @type {HTMLElement} */ (node);
            mark.style.left = `${x}px`;
            mark.hidden = x > free;
            free = mark.hidden ? free : x - 64;
        });
    }
}
