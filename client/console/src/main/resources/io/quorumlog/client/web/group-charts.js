// A group's backlog and throughput over time.

import {steps} from './curve.js';
import {draw, make} from './dom.js';
import {clockWithZone, compact, rounded, whole} from './format.js';
import {note} from './lists.js';

const MIN_SPAN_MS = 60_000;
const TOP = 10;
const BOTTOM = 110;
const MARGIN = 44;

/** @typedef {{name: string, label: string, now: string}} Series */

/**
 * @param {Record<string, number>[][]} runs of samples with their time in `at`; a line connects those of one run
 * @param {Series[]} series
 * @param {number} width
 * @param {string} description
 */
function chart(runs, series, width, description) {
    const samples = runs.flat();
    const end = samples[samples.length - 1].at;
    const start = Math.min(samples[0].at, end - MIN_SPAN_MS);
    const lines = steps(Math.max(1, ...samples.flatMap(sample => series.map(({name}) => sample[name]))));
    const right = width - MARGIN;
    /** @param {number} value */
    const y = value => BOTTOM - value / lines[lines.length - 1] * (BOTTOM - TOP);
    /** @param {Series} series */
    const path = ({name}) => draw('path', {class: `line ${name}`,
        d: runs.map(run => `M${run.map(sample => `${(sample.at - start) / (end - start) * right} ${y(sample[name])}`).join('L')}h1`).join('')});
    return [
        make('p', {class: 'foot'}, ...series.map(({name, label, now}) => make('span', {}, make('i', {class: `key ${name}`}), `${label} `, make('b', {}, now)))),
        draw('svg', {viewBox: `0 0 ${width} 132`, role: 'img', 'aria-label': description},
            ...lines.flatMap(value => [draw('line', {class: 'grid', x1: 0, x2: right, y1: y(value), y2: y(value)}),
                draw('text', {class: 'axis', x: right + 6, y: y(value) + 4}, compact.format(value))]),
            draw('text', {class: 'axis', x: 0, y: BOTTOM + 18}, clockWithZone(start)),
            draw('text', {class: 'axis', x: right, y: BOTTOM + 18, 'text-anchor': 'end'}, clockWithZone(end)), ...series.map(path)),
    ];
}

/**
 * @param {GroupDetails} group
 * @param {number} width
 */
export function lagChart({history, lag, pending}, width) {
    return chart([history], [{name: 'lag', label: 'Lag', now: whole.format(lag)}, {name: 'pending', label: 'Pending', now: whole.format(pending)}],
        width, `The lag was ${history[0].lag} at ${clockWithZone(history[0].at)}, and is ${lag} now`);
}

/**
 * @param {import('./throughput.js').Throughput} throughput
 * @param {number} width
 */
export function throughputChart({runs, isContinued}, width) {
    const newest = runs.at(-1)?.at(-1);
    if (!newest) {
        return [note('Measuring…')];
    }
    const series = /** @type {const} */ ([['added', 'Added'], ['finished', 'Finished'], ['failed', 'Failed']])
        .map(([name, label]) => ({name, label, now: isContinued ? rounded.format(newest[name]) : '–'}));
    return chart(runs, series, width, `Jobs per second: ${series.map(({name, now}) => `${now} ${name}`).join(', ')}`);
}
