// The list of streams, and its summary on the first screen.

import {$, make, put} from './dom.js';
import {duration, whole} from './format.js';
import {age, counted, diagnosis, link, note, pager, progress, queueLink, render, streamLink, table} from './lists.js';
import {Poll} from './poll.js';
import {textOf, utf8} from './route.js';
import {go, here} from './views.js';

const SUMMARY_ROWS = 4;

export class Streams {
    #filter = $('stream-filter', HTMLInputElement);
    #sort = $('stream-sort', HTMLSelectElement);
    #list;

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.summary = new Poll($('cluster-view'), () => source.streams({}), showSummary);
        this.#list = new Poll($('streams-view'), () => source.streams({offset: here().offset, sort: this.#sort.value, text: this.#filter.value}), showList);
        for (const control of [this.#filter, this.#sort]) {
            control.addEventListener('input', () => go({view: 'streams', sort: this.#sort.value, text: utf8(this.#filter.value) || undefined}, 'replaceState'));
        }
    }

    open() {
        this.#filter.value = textOf(here().text ?? '');
        this.#sort.value = here().sort ?? 'lag';
        this.#list.now();
    }
}

/** @param {Stream[]} streams */
const rows = streams => streams.length > 0 && table(['Length', 'Lag', 'Pending', 'Age'], streams.map(({name, length, groups, lag, pending, ageMs, outcomesOf}) => ({
    key: name,
    name: outcomesOf ? make('span', {}, streamLink(name), make('span', {class: 'more'}, ', outcomes of ', queueLink(outcomesOf))) : streamLink(name),
    figures: [length, groups ? lag : '–', groups ? pending : '–', age(ageMs)],
})));

/** @param {StreamPage | Problem} page */
function showList(page) {
    if ('problem' in page) {
        render('stream-list', note(`Streams cannot be listed: ${page.problem}`));
        return;
    }
    put($('streams-total'), whole.format(page.total));
    render('stream-list', progress(page), rows(page.streams), pager(page.total, 'streams'), page.isComplete && page.total === 0
        && note(here().text ? 'No name contains this text.' : 'There are no streams yet. XADD creates one with its first message.'));
}

/** @param {StreamPage | Problem} page */
function showSummary(page) {
    if ('problem' in page) {
        render('trouble', note('It is unknown whether any group is in trouble.'));
        render('stream-summary', note(`Streams cannot be listed: ${page.problem}`));
        return;
    }
    const {total, totalInTrouble, inTrouble, overdue, isComplete} = page;
    $('first-steps').hidden = total > 0 || !isComplete;
    render('trouble', totalInTrouble > 0 && make('div', {class: 'trouble'}, make('h2', {}, `${counted(totalInTrouble, 'group')} in trouble`),
        make('ol', {}, ...inTrouble.map(group => make('li', {'data-key': `${group.stream.payload} ${group.name.payload}`},
            queueLink(group), diagnosis(group) ?? ''))),
        totalInTrouble > inTrouble.length ? link({view: 'streams', sort: 'age'}, 'All streams by age') : ''),
    overdue.length > 0 && make('div', {class: 'trouble'}, make('h2', {}, 'Scheduled messages are overdue'),
        make('ol', {}, ...overdue.map(({name, overdueMs}) => make('li', {'data-key': name.payload}, streamLink(name), ` by ${duration(overdueMs)}`)))));
    render('stream-summary', progress(page), rows(page.streams.slice(0, SUMMARY_ROWS)),
        total > SUMMARY_ROWS && make('p', {class: 'foot'}, link({view: 'streams'}, `All ${whole.format(total)} streams`)));
}
