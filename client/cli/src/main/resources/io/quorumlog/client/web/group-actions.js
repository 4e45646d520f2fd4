// What an operator can do to a group, and to one of its pending jobs.

import {dateAndTime} from './format.js';
import {counted} from './lists.js';
import {idOf} from './place.js';
import {utf8} from './route.js';

const END = '18446744073709551615-18446744073709551615';
const MAY_FINISH = 'A worker that has or had this job may still finish it.';

/** @typedef {import('./actions.js').Action} Action */
/** @typedef {import('./source.js').Source} Source */
/** @typedef {{stream: string, group: string}} Target */

/** @param {string} typed */
const positionOf = typed => typed.trim() === '$' ? END : idOf(typed.trim(), Date.now());

/** They all need the right manage. @type {(source: Source, target: Target, isPaused: boolean) => Action[]} */
export function groupActions(source, target, isPaused) {
    /** A time of day is resolved once, so that the reset goes where the preview said. @type {string | undefined} */
    let position;
    return [isPaused ? {
        verb: 'Resume', subject: 'this group', consequence: 'Its workers get jobs again.', run: () => source.change('resume', target),
    } : {
        verb: 'Pause', subject: 'this group', run: () => source.change('pause', target),
        consequence: 'Its workers get no further jobs, but can finish those that they have. Producers can still add jobs.',
    }, {
        verb: 'Purge', subject: 'this group', input: 'Type purge to confirm', check: typed => typed.trim() === 'purge' ? '' : 'Type the word purge.',
        consequence: 'Its ready and retrying jobs are dropped. Jobs in flight, delayed jobs, dead letters, the settings and other groups are not affected.',
        run: () => source.change('purge', target),
    }, {
        verb: 'Reset', subject: 'this group', input: 'A time such as 14:30 or 2026-12-24 18:00, an ID, 0 for the start, or $ for the end',
        consequence: 'It gets all messages from there on, even those that it has processed, and skips unread ones before. Pending messages stay pending, but $ skips those that wait for their ORDERBY key.',
        check: typed => positionOf(typed) ? '' : 'Enter a time or an ID.',
        preview: async typed => {
            position = positionOf(typed);
            return resetInWords(position ?? '', await source.lag({stream: target.stream, id: position}));
        },
        run: () => source.change('seek', {...target, id: position}),
    }];
}

/** They all need the right consume. @type {(source: Source, group: Target, delivery: Delivery, policy: Group['policy']) => Action[]} */
export function jobActions(source, group, {id, message}, policy) {
    const target = {...group, id};
    /** @type {(Action | false | undefined)[]} */
    const actions = [message && policy.redeliverMs > 0 && {
        verb: 'Retry now', subject: id, run: () => source.change('retry', target),
        consequence: `The next free worker gets it without a wait. ${MAY_FINISH} It would then run twice.`,
    }, message && policy.deadLetters && {
        verb: 'Dead-letter', subject: id, run: () => source.change('dead-letter', target),
        consequence: `It moves to the dead-letter stream, from where you can requeue it. ${MAY_FINISH}`,
    }, {
        verb: 'Acknowledge', subject: id, consequence: 'It counts as processed, and this group does not get it again.',
        run: () => source.change('acknowledge', target),
    }, message && {
        verb: 'Claim', subject: id, input: 'For which consumer', run: typed => source.change('claim', {...target, consumer: utf8(typed)}),
        consequence: 'That consumer gets it when it reads its own pending messages, unless a policy redelivers it first. Its delivery count starts again.',
    }];
    return actions.filter(action => !!action);
}

/** @type {(position: string, result: {lag: number} | Problem) => string} */
function resetInWords(position, result) {
    const isTime = /^\d{13}(-|$)/.test(position);
    const place = position === END ? 'the end' : isTime ? `${dateAndTime(parseInt(position, 10))} local time` : position === '0' ? 'the start' : `the ID ${position}`;
    return `The group continues at ${place}. ${'problem' in result ? `Its lag there is unknown: ${result.problem}` : `Its lag will be ${counted(result.lag, 'message')}.`}`;
}
