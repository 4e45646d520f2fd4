// The lists and links that the views of streams share.

import {$, keepFocus, make, update} from './dom.js';
import {dateAndTime, duration, whole} from './format.js';
import {shownName} from './payload.js';
import {urlOf, utf8} from './route.js';
import {here} from './views.js';

export const PAGE_LENGTH = 20;
const STALE_MS = 10_000;

/** @type {(id: string, ...parts: (Node | false | null | undefined)[]) => void} */
export const render = (id, ...parts) => keepFocus($(id), () => update($(id), parts.map(part => part || new Text())));

/** @param {...(Node | string)} words */
export const note = (...words) => make('p', {class: 'note'}, ...words);

/** Stands for what has not arrived yet, because an empty place would look healthy. */
export const loading = () => note('Loading…');

/** @type {(route: import('./route.js').Route, label: Node | string) => HTMLElement} */
export const link = (route, label) => make('a', {href: urlOf(route)}, label);

/** Explains why a search may have found nothing. @param {string | undefined} compactText */
export function searchAdvice(compactText) {
    const {stream, group, state} = here();
    const offer = compactText ? [' Stored JSON may have no spaces. ', link({stream, group, state, text: utf8(compactText)}, `Search for ${compactText}`)] : [];
    return note('The search is case-sensitive.', ...offer);
}

/** Right-to-left text must not move its neighbors. @param {Bytes} name */
export const named = name => make('bdi', {}, shownName(name));

/** @param {Bytes} name */
export const streamLink = name => link({stream: atob(name.payload)}, named(name));

/** @param {Group} group */
export const groupLink = ({stream, name}) => link({stream: atob(stream.payload), group: atob(name.payload)}, named(name));

/** @param {QueueName} group */
export const queueLink = ({stream, name}) => link({stream: atob(stream.payload), group: atob(name.payload)}, make('span', {}, named(stream), ' / ', named(name)));

/** @param {number} ageMs */
export const age = ageMs => ageMs ? duration(ageMs) : '–';

/** @type {(count: number, noun: string) => string} */
export const counted = (count, noun) => `${whole.format(count)} ${noun}${count === 1 ? '' : 's'}`;

/**
 * A name and its figures per row. Each figure has a label for screen readers, and for phones, which have no column heads.
 *
 * @param {string[]} heads
 * @param {{key: Bytes, name: Node, figures: (number | string)[], below?: Node | null}[]} rows
 */
export function table(heads, rows) {
    return make('div', {},
        make('p', {class: 'figures heads', 'aria-hidden': true}, make('span', {}, 'Name'), ...heads.map(head => make('span', {class: 'n'}, head))),
        make('ol', {class: 'rows'}, ...rows.map(({key, name, figures, below}) => make('li', {class: 'figures', 'data-key': `=${key.payload}`},
            make('span', {}, name),
            ...figures.map((value, i) => make('span', {class: 'n'}, make('span', {class: 'unseen'}, `${heads[i]} `),
                typeof value === 'number' ? whole.format(value) : value)),
            below ?? ''))));
}

/** Where the previous page starts. The list may have shrunk by several pages. @type {(offset: number, total: number) => number} */
export const previousPage = (offset, total) => Math.max(0, Math.min(offset - PAGE_LENGTH, Math.floor((total - 1) / PAGE_LENGTH) * PAGE_LENGTH));

/** @type {(total: number, what: string) => HTMLElement | false} */
export function pager(total, what) {
    const offset = Number(here().offset ?? 0);
    /** @type {(to: number, label: string) => HTMLElement} */
    const page = (to, label) => link({...here(), offset: String(to)}, `${label} ${what}`);
    return (offset > 0 || total > PAGE_LENGTH) && make('p', {class: 'foot'}, offset > 0 ? page(previousPage(offset, total), 'Previous') : '',
        offset + PAGE_LENGTH < total ? page(offset + PAGE_LENGTH, 'More') : '');
}

/** @param {{isComplete: boolean, staleMs: number}} page */
export const progress = ({isComplete, staleMs}) => isComplete ? staleMs > STALE_MS && note(`These figures are up to ${duration(staleMs)} old.`)
    : note('Not all streams have been examined yet.');

/**
 * A worker's retry policy can end a job before the queue's limit, so only a limit that a worker has reported is exact.
 *
 * @param {number} attempt
 * @param {Group['policy']} policy
 * @param {number} [reported] 0 if there is none
 */
export function attemptOf(attempt, {maxDeliveries}, reported = 0) {
    const name = `attempt ${whole.format(attempt)}`;
    const limit = Math.min(reported, maxDeliveries || reported);
    if (attempt <= limit) {
        return `${name} of ${whole.format(limit)}`;
    }
    return attempt <= maxDeliveries ? `${name} of at most ${whole.format(maxDeliveries)}` : name;
}

/** Who has a pending message. @param {Delivery} delivery @param {Group['policy']} policy */
function holder({consumer, idleMs, deliveries, state, nextAttemptMs}, policy) {
    const times = deliveries > Number.MAX_SAFE_INTEGER ? ', marked as fatal' : deliveries > 1 ? `, delivered ${counted(deliveries, 'time')}` : '';
    if (idleMs >= 0) {
        return ['with ', named(consumer), `, idle for ${duration(idleMs)}${times}${state === 'in-flight' ? '' : ', timed out'}`];
    }
    if (state === 'waiting-for-key' || state === 'exhausted') {
        return [state === 'exhausted' ? `gets no further attempt${times}` : `waits for its key${times}`];
    }
    const next = nextAttemptMs > Date.now() ? `, due at ${dateAndTime(nextAttemptMs)}` : '';
    return [`awaits ${deliveries ? attemptOf(deliveries + 1, policy) : 'its first attempt'}${next}`];
}

/** All reasons why a group is in trouble, or null. @param {Group} group */
export function diagnosis({troubles, oldest, retrying, lag, pending, ageMs, lacksWorker, deadLetters, mayHaveMoreDeadLetters, pausedSinceMs, policy, keys, undelivered, isAtMaxPending, isBacklogFull, rateLimitedUntilMs}) {
    const reasons = [
        pausedSinceMs ? [`Paused since ${dateAndTime(pausedSinceMs)}.`] : [],
        deadLetters === null && policy.deadLetters ? ['Its dead letters are unknown, because you may not read ', named(policy.deadLetters), '.'] : [],
        troubles.includes('stuck') && oldest ? [`Message ${oldest.id} is stuck: `, ...holder(oldest, policy), '.'] : [],
        troubles.includes('retrying') ? [`${counted(retrying, 'job')} are retrying.`] : [],
        troubles.includes('behind') ? [`${counted(lag + pending - undelivered, 'message')} waiting`, ageMs ? `, the oldest for ${duration(ageMs)}` : '', lacksWorker ? ', and no live worker.' : '.'] : [],
        deadLetters && policy.deadLetters ? [`${mayHaveMoreDeadLetters ? 'At least ' : ''}${counted(deadLetters, 'dead letter')} in `, streamLink(policy.deadLetters), '.'] : [],
        !deadLetters && mayHaveMoreDeadLetters ? ['It may have older dead letters, which queue list counts in the CLI.'] : [],
        rateLimitedUntilMs ? [`The rate limit of ${policy.rate} has room again at ${dateAndTime(rateLimitedUntilMs)}.`] : [],
        isAtMaxPending ? [`MAXPENDING ${whole.format(policy.maxPending)} holds back all other messages.`] : [],
        isBacklogFull ? ['table-bytes has no room for more waiting messages, so later ones wait too.'] : [],
        keys.length ? keyInWords(keys[0]) : [],
    ];
    return troubles.length || (rateLimitedUntilMs && lag) || deadLetters === null || mayHaveMoreDeadLetters ? make('p', {class: 'diagnosis'}, ...reasons.filter(words => words.length).flatMap(words => [...words, ' '])) : null;
}

/** A queue's diagnosis, followed by the state of its on-dead group. @param {Group} queue */
export function queueState(queue) {
    const {onDead} = queue;
    if (!onDead) {
        return diagnosis(queue);
    }
    const [ready, running, retrying] = [onDead.ready, onDead.inFlight, onDead.retrying].map(count => whole.format(count));
    const calls = make('p', {class: 'more'}, 'Calls for dead jobs in ', groupLink(onDead), `: ${ready} ready, ${running} running, ${retrying} retrying.`);
    return make('div', {class: 'queue-state'}, diagnosis(queue) ?? '', calls, diagnosis(onDead) ?? '');
}

/** @param {WaitingKey} waitingKey */
export function keyInWords({key, missingField, waiting, id, consumer, deliveries}) {
    const subject = missingField ? ['Messages lack the ORDERBY field ', named(missingField), ', so they share one key and run one at a time. That key']
        : key ? ['Key ', named(key)] : ['An unknown key'];
    return [...subject, ` has ${counted(waiting, 'message')} waiting for ${id}, which `,
        ...consumer.bytes ? ['is with ', named(consumer)] : ['awaits a consumer or its retry'], deliveries > 1 ? ` and was delivered ${deliveries} times.` : '.'];
}
