// An action on many jobs: it counts them before the confirmation, and shows its progress afterward.

import {$, button, make, put} from './dom.js';

/** @typedef {import('./source.js').Source} Source */

/**
 * @param {Source} source
 * @param {'select-jobs' | 'select-dead-letters'} request
 * @param {import('./route.js').Route} query
 * @param {{verb: string, noun: string, consequence: string}} wording
 * @returns {import('./actions.js').Action}
 */
export function bulkAction(source, request, query, {verb, noun, consequence}) {
    const scope = query.text || query.from || query.to ? 'all matching' : 'all';
    let selection = '';
    return {
        verb, consequence, subject: `${scope} ${noun}`, label: `${verb} ${scope}`,
        async prepare(report, signal) {
            selection = '';
            report('Counting…');
            for await (const line of source.bulk(request, query, signal)) {
                report(countInWords(line));
                selection = line.selection ?? '';
            }
            return selection !== '';
        },
        run: () => changeSelected(source, selection),
    };
}

/** @param {BulkProgress} line */
function countInWords({text, uncovered, isDone, problem}) {
    if (problem) {
        return `The jobs cannot be counted: ${problem}`;
    }
    return isDone ? `This applies to ${text}.${uncovered ? ` Not searched: ${uncovered}.` : ''}` : `Counting: ${text} so far…`;
}

/** @param {Source} source @param {string} selection */
async function changeSelected(source, selection) {
    const request = new AbortController();
    const progress = make('span');
    const bar = make('span', {}, 'Working… ', progress, button('Stop', () => request.abort(), 'quiet'));
    const show = () => {
        // Opening another view clears the outcome, but the action continues.
        if (!bar.isConnected) {
            $('outcome').replaceChildren(bar);
        }
    };
    let cause = 'you have stopped it';
    show();
    for await (const {text = '', isDone, isComplete, problem} of source.bulk('change-selected', {selection}, request.signal)) {
        if (isDone) {
            return {status: isComplete ? 200 : 409, text};
        }
        if (problem) {
            cause = problem;
        } else {
            put(progress, text);
            show();
        }
    }
    return {status: 504, text: `${cause}. ${progress.textContent} Further jobs may have changed.`};
}
