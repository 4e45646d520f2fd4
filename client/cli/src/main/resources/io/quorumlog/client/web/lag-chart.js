// A group's lag and pending messages over time.

import {steps} from './curve.js';
import {draw, make} from './dom.js';
import {clock, compact, whole} from './format.js';

const MIN_SPAN_MS = 60_000;
const TOP = 10;
const BOTTOM = 110;
const MARGIN = 44;

/**
 * @param {GroupDetails} group
 * @param {number} width
 */
export function lagChart({history, lag, pending}, width) {
    const end = history.at(-1)?.at ?? 0;
    const start = Math.min(history[0].at, end - MIN_SPAN_MS);
    const lines = steps(Math.max(1, ...history.flatMap(sample => [sample.lag, sample.pending])));
    const right = width - MARGIN;
    /** @param {number} value */
    const y = value => BOTTOM - value / lines[lines.length - 1] * (BOTTOM - TOP);
    /** @param {'lag' | 'pending'} name */
    const path = name => draw('path', {class: `line ${name}`,
        d: `M${history.map(sample => `${(sample.at - start) / (end - start) * right} ${y(sample[name])}`).join('L')}h1`});
    return [
        make('p', {class: 'foot'}, make('span', {}, make('i', {class: 'key'}), 'Lag ', make('b', {}, whole.format(lag))),
            make('span', {}, make('i', {class: 'key pending'}), 'Pending ', make('b', {}, whole.format(pending)))),
        draw('svg', {viewBox: `0 0 ${width} 132`, role: 'img', 'aria-label': `The lag was ${history[0].lag} at ${clock(history[0].at)}, and is ${lag} now`},
            ...lines.flatMap(value => [draw('line', {class: 'grid', x1: 0, x2: right, y1: y(value), y2: y(value)}),
                draw('text', {class: 'axis', x: right + 6, y: y(value) + 4}, compact.format(value))]),
            draw('text', {class: 'axis', x: 0, y: BOTTOM + 18}, clock(start)),
            draw('text', {class: 'axis', x: right, y: BOTTOM + 18, 'text-anchor': 'end'}, clock(end)), path('lag'), path('pending')),
    ];
}
