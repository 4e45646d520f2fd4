// What an operator can do to a group.

import {dateAndTime, whole} from './format.js';
import {counted} from './lists.js';
import {idOf} from './place.js';

const END = '18446744073709551615-18446744073709551615';

/** @typedef {import('./actions.js').Action} Action */
/** @typedef {import('./source.js').Source} Source */
/** @typedef {{stream: string, group: string}} Target */

/** @param {string} typed */
const positionOf = typed => typed === '$' ? END : idOf(typed, Date.now());

/** They all need the right manage. @type {(source: Source, target: Target, isPaused: boolean, isTracked: boolean) => Action[]} */
export function groupActions(source, target, isPaused, isTracked) {
    const ofPurge = isTracked ? ' Purged tracked jobs become unknown. To record them as canceled, delete them instead.' : '';
    const ofReset = isTracked ? ' Skipped tracked jobs become unknown, and replayed jobs run even if their key is held.' : '';
    /** A time of day is resolved once, so that the reset goes where the preview said. @type {string | undefined} */
    let position;
    return [isPaused ? {
        verb: 'Resume', subject: 'this group', consequence: 'Its workers get jobs again.', run: () => source.change('resume', target),
    } : {
        verb: 'Pause', subject: 'this group', run: () => source.change('pause', target),
        consequence: 'Its workers get no further jobs, but can finish those that they have. Producers can still add jobs.',
    }, {
        verb: 'Purge', subject: 'this group', input: 'Type purge to confirm', check: typed => typed === 'purge' ? '' : 'Type the word purge.',
        consequence: `Its ready and retrying jobs are dropped. Running, scheduled and dead jobs, the settings and other groups are not affected.${ofPurge}`,
        prepare: report => countPurged(source, target, report), run: () => source.change('purge', target),
    }, {
        verb: 'Reset', subject: 'this group', input: 'A time such as 14:30 or 2026-12-24 18:00, an ID, 0 for the start, or $ for the end',
        consequence: `It gets all messages from there on, even those that it has processed, and skips unread ones before. Pending messages stay pending, but $ skips those that wait for their ORDERBY key.${ofReset}`,
        check: typed => positionOf(typed) ? '' : 'Enter an ID, or a time that exists.',
        preview: async typed => {
            position = positionOf(typed);
            return resetInWords(position ?? '', await source.lag({stream: target.stream, id: position}));
        },
        run: () => source.change('seek', {...target, id: position}),
    }];
}

/** @type {(source: Source, target: Target, report: (text: string) => void) => Promise<boolean>} */
async function countPurged(source, target, report) {
    report('Counting…');
    const group = await source.group(target);
    if (!('ready' in group)) {
        report(`The jobs cannot be counted: ${'problem' in group ? group.problem : 'the group is gone'}`);
        return false;
    }
    report(`This drops ${whole.format(group.ready)} ready and ${counted(group.retrying, 'retrying job')}, and any that start to wait before you confirm.`);
    return true;
}

/** @type {(position: string, result: {lag: number} | Problem) => string} */
function resetInWords(position, result) {
    const isTime = /^\d{13}(-|$)/.test(position);
    const place = position === END ? 'the end' : isTime ? dateAndTime(parseInt(position, 10)) : position === '0' ? 'the start' : `the ID ${position}`;
    return `The group continues at ${place}. ${'problem' in result ? `Its lag there is unknown: ${result.problem}` : `Its lag will be ${counted(result.lag, 'message')}.`}`;
}
