// A curve: one value a second, over two minutes.

import {draw} from './dom.js';
import {compact} from './format.js';

const SPAN_MS = 120_000;
/** Room for the axis' numbers. */
const MARGIN = 44;

/** @typedef {'appends' | 'p50' | 'p99'} Series */

export class Curve {
    #series;
    #isLog;
    /** @type {Second[]} */
    #seconds = [];
    /** @type {number[]} */
    #elections = [];
    #bottom = 0;

    /**
     * @param {SVGSVGElement} svg
     * @param {Series[]} series
     * @param {boolean} isLog whether equal steps are equal ratios; such a curve is the lower one, and has the time under it
     */
    constructor(svg, series, isLog) {
        this.svg = svg;
        this.#series = series;
        this.#isLog = isLog;
        new ResizeObserver(() => this.show(this.#seconds, this.#elections)).observe(svg);
    }

    /** @param {number} at ms since 1970 */
    x(at) {
        const width = this.svg.clientWidth - MARGIN;
        return width - ((this.#seconds.at(-1)?.at ?? 0) - at) / SPAN_MS * width;
    }

    /**
     * @param {Second[]} seconds
     * @param {number[]} elections when there were any, in ms since 1970
     */
    show(seconds, elections) {
        this.#seconds = seconds;
        this.#elections = elections;
        const width = this.svg.clientWidth;
        const height = this.svg.clientHeight;
        const end = seconds.at(-1)?.at;
        if (!width || end === undefined) {
            this.svg.replaceChildren();
            return;
        }
        const bottom = height - (this.#isLog ? 26 : 6);
        this.#bottom = bottom;
        const values = seconds.flatMap(s => this.#series.map(name => s[name])).filter(v => v !== null);
        const most = Math.max(1, ...values);
        const lines = this.#isLog ? [0.1, 1, 10, 100, 1000, 10_000].filter(v => v <= 10 || v / 5 < most) : steps(most);
        const top = lines[lines.length - 1];
        const [low, high] = this.#isLog ? [Math.log10(0.1), Math.log10(top) + 0.15] : [0, top * 1.06];
        /** @param {number} v */
        const y = v => bottom - ((this.#isLog ? Math.log10(Math.max(v, 0.1)) : v) - low) / (high - low) * (bottom - 10);
        /** @type {SVGElement[]} */
        const parts = [];
        for (const v of lines) {
            parts.push(draw('line', {class: 'grid', x1: 0, x2: width - MARGIN, y1: y(v), y2: y(v)}));
            parts.push(draw('text', {class: 'axis', x: width - MARGIN + 6, y: y(v) + 4}, v >= 1000 ? compact.format(v) : String(v)));
        }
        for (const at of elections.filter(time => time > end - SPAN_MS)) {
            parts.push(draw('line', {class: 'election', x1: this.x(at), x2: this.x(at), y1: 0, y2: this.#isLog ? bottom : height}));
        }
        for (const name of this.#series) {
            parts.push(draw('path', {class: `line ${name}`, d: this.#path(name, y)}));
        }
        if (this.#isLog) {
            const times = [['start', '2 min ago'], ['middle', '1 min ago'], ['end', 'now']];
            times.forEach(([anchor, text], i) =>
                parts.push(draw('text', {class: 'axis', x: (width - MARGIN) * i / 2, y: height - 4, 'text-anchor': anchor}, text)));
        }
        this.svg.replaceChildren(...parts);
    }

    /**
     * A line that is broken where nothing was measured; what was measured for one second alone is a dot.
     *
     * @param {Series} name
     * @param {(value: number) => number} y
     */
    #path(name, y) {
        let path = '';
        let isDown = false;
        this.#seconds.forEach((second, i) => {
            const value = second[name];
            const isNext = isDown && second.at - this.#seconds[i - 1].at < 5000;
            if (value !== null) {
                const point = `${this.x(second.at).toFixed(1)} ${y(value).toFixed(1)}`;
                path += isNext ? `L${point}` : `M${point}m-1 0h2m-1 0`;
            }
            isDown = value !== null;
        });
        return path;
    }

    /**
     * A line at the moment that is looked at, or none.
     *
     * @param {number | null} at
     */
    point(at) {
        this.svg.querySelector('.looked-at')?.remove();
        if (at !== null) {
            this.svg.append(draw('line', {class: 'looked-at', x1: this.x(at), x2: this.x(at), y1: 0, y2: this.#bottom}));
        }
    }
}

/** @param {number} most */
export function steps(most) {
    const power = 10 ** Math.floor(Math.log10(most));
    const top = ([1, 2, 5].find(n => n * power >= most) ?? 10) * power;
    return top < 10 ? [0, top] : [0, top / 2, top];
}
