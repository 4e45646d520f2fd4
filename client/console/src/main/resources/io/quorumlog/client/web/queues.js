// The list of queues, with their jobs by state.

import {$, make} from './dom.js';
import {whole} from './format.js';
import {note, pager, progress, queueLink, queueState, render, table} from './lists.js';
import {Poll} from './poll.js';
import {textOf, utf8} from './route.js';
import {go, here} from './views.js';

export const STATES = ['Scheduled', 'Ready', 'Running', 'Retrying', 'Dead'];

/** In the order of STATES. @param {Group} group */
export function jobCounts({ready, inFlight, retrying, delayed, deadLetters, exhausted, mayHaveMoreDeadLetters}) {
    return [...[delayed, ready, inFlight, retrying].map(count => whole.format(count)),
        deadLetters === null ? 'unknown' : `${whole.format(deadLetters + exhausted)}${mayHaveMoreDeadLetters ? '+' : ''}`];
}

export class Queues {
    #filter = $('queue-filter', HTMLInputElement);
    #poll;

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#poll = new Poll($('queues-view'), () => source.queues({offset: here().offset, text: this.#filter.value}), show);
        this.#filter.addEventListener('input', () => go({view: 'queues', text: utf8(this.#filter.value) || undefined}, 'replaceState'));
    }

    open() {
        this.#filter.value = textOf(here().text ?? '');
        this.#poll.now();
    }
}

/** @param {QueuePage | Problem} page */
function show(page) {
    if ('problem' in page) {
        render('queue-list', note(`Queues cannot be listed: ${page.problem}`));
        return;
    }
    render('queue-list', progress(page), page.queues.length > 0 && table(STATES, page.queues.map(group => ({
        key: {...group.name, payload: `${group.stream.payload} ${group.name.payload}`},
        name: queueLink(group), figures: jobCounts(group), below: queueState(group),
    }))), pager(page.total, 'queues'), page.isComplete && page.total === 0
        && (here().text ? note('No name contains this text.') : note('There are no queues yet. To make one, run ', make('code', {}, 'scripts/client queue create NAME'), '.')));
}
