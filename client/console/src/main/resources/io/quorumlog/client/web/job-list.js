// A queue's jobs by state, and the search through them.

import {actionButton} from './actions.js';
import {$, button, fill, make} from './dom.js';
import {whole} from './format.js';
import {bulkActions, jobActions, pendingActions} from './job-actions.js';
import {JobHistories, rowKey} from './job-history.js';
import {identityOf, jobRow} from './job-row.js';
import {counted, link, loading, named, note, previousPage, render, searchAdvice} from './lists.js';
import {Poll} from './poll.js';
import {jobCounts, STATES} from './queues.js';
import {nameOf, textOf, utf8} from './route.js';
import {go, here} from './views.js';

/** A list that takes more messages to fill is not read again until the user asks. */
const LIVE_LIMIT = 10_000;
/** Finding these jobs can take a long scan, so their lists are not live. */
const PAST_STATES = ['done', 'canceled', 'ended'];

/** @param {GroupDetails} group */
const titles = ({tracking}) => [...STATES, ...tracking ? ['Done', 'Canceled'] : [], 'Ended'];

/** @returns {Listing} */
const emptyListing = () => ({jobs: [], counts: {}, examined: 0, uncovered: '', retention: ''});

export class JobList {
    #source;
    #onChange;
    #poll;
    #histories;
    #query = $('job-query', HTMLInputElement);
    #request = new AbortController();
    #listing = emptyListing();
    #isLive = true;
    /** The jobs whose rows are open, each with the URL of the list that has last shown it. @type {Map<string, string>} */
    #opened = new Map();
    #shownAt = '';
    /** Null until it is read. @type {GroupDetails | null} */
    #group = null;

    /** @param {import('./source.js').Source} source @param {() => void} onChange */
    constructor(source, onChange) {
        this.#source = source;
        this.#onChange = onChange;
        this.#histories = new JobHistories(source, () => this.#show());
        this.#poll = new Poll($('jobs'), () => this.#load(), () => {
            this.#show();
            this.#followOpenRows();
        });
        // The event does not bubble.
        $('job-list').addEventListener('toggle', () => this.#followOpenRows(), {capture: true});
        $('job-search').addEventListener('submit', event => {
            event.preventDefault();
            const {stream, group} = here();
            go({stream, group, text: utf8(this.#query.value.trim()) || undefined});
        });
        addEventListener('popstate', () => this.#request.abort());
    }

    open() {
        this.#query.value = textOf(here().text ?? '');
        this.#listing = emptyListing();
        this.#show();
        this.#followOpenRows();
        this.#reload();
    }

    /** @param {GroupDetails | null} group */
    onGroup(group) {
        this.#group = group;
        this.#query.placeholder = group?.tracking ? 'Key, job ID or text' : 'Search payloads, errors and IDs';
        this.#show();
    }

    /** Forgets the previous group. */
    reset() {
        this.onGroup(null);
        this.#opened.clear();
    }

    #reload() {
        this.#request.abort();
        this.#request = new AbortController();
        this.#isLive = true;
        this.#poll.now();
    }

    async #load() {
        const {signal} = this.#request;
        if (!this.#isLive || signal.aborted) {
            return;
        }
        const {stream, group, state, skip, scan, failed, text = ''} = here();
        const lookup = text && !scan && !failed ? '1' : undefined;
        const listing = emptyListing();
        const isSlow = () => listing.examined > LIVE_LIMIT;
        for await (const {job, ...news} of this.#source.jobs({stream, group, state, skip, lookup, failed, text: textOf(text)}, signal)) {
            Object.assign(listing, news);
            if (job) {
                listing.jobs.push(job);
            } else if (text || isSlow()) {
                this.#listing = listing;
                this.#show();
            }
        }
        if (!signal.aborted) {
            this.#listing = listing;
            this.#isLive = text ? !!listing.isLookup : !!listing.problem || (!PAST_STATES.includes(state ?? '') && !isSlow());
        }
    }

    #followOpenRows() {
        const keys = [...$('job-list').querySelectorAll('.job:has(> div > [open])')].map(row => row.getAttribute('data-key'));
        this.#histories.follow(here(), this.#listing.jobs.filter(job => keys.includes(rowKey(job))));
    }

    #stop() {
        this.#request.abort();
        this.#listing.problem = 'you have stopped it';
        this.#isLive = false;
        this.#show();
    }

    /** @param {import('./actions.js').Action[]} actions */
    #buttons(actions) {
        return actions.map(action => actionButton(action, () => {
            this.#onChange();
            this.#reload();
        }));
    }

    #show() {
        const group = this.#group;
        render('job-states', group && stateTabs(group));
        this.#keepOpen(() => render('job-list', ...group ? titles(group).map(title => this.#section(title, group)) : []));
        render('job-status', ...this.#status(), ...this.#departures());
    }

    /** A job that changes its state gets a new row, which must be as open as the old one. @param {() => void} change */
    #keepOpen(change) {
        const rows = () => [...$('job-list').querySelectorAll('details')].filter(row => row.dataset.job);
        const before = rows();
        for (const {open, dataset: {job = ''}} of before) {
            if (open) {
                this.#opened.set(job, this.#shownAt);
            } else {
                this.#opened.delete(job);
            }
        }
        change();
        this.#shownAt = location.search;
        rows().filter(row => !before.includes(row)).forEach(row => row.open = this.#opened.has(row.dataset.job ?? ''));
    }

    /** Links to the open jobs that this list no longer has. */
    #departures() {
        const {stream, group, text} = here();
        const listed = this.#listing.jobs.map(identityOf);
        return [...this.#opened]
            .filter(([job, url]) => this.#listing.isDone && url === location.search && job !== text && !listed.includes(job))
            .map(([job]) => note('The job ', named(nameOf(job)), ' has left this list. ', link({stream, group, text: job}, 'Find it')));
    }

    #status() {
        const {counts, examined, uncovered, retention, compactText, isDone, isLookup, problem} = this.#listing;
        const {stream, group, state, text} = here();
        const found = Object.values(counts).reduce((sum, count) => sum + count, 0);
        if (!isDone && !problem) {
            const progress = `Searched ${counted(examined, 'message')}, and found ${counted(found, 'job')} so far.`;
            return [text || examined ? make('p', {class: 'foot'}, progress, quietButton('Stop', () => this.#stop())) : loading()];
        }
        const noun = state ? `${state} job` : 'job';
        const amount = found ? counted(found, noun) : `no ${noun}s`;
        const isEmpty = isDone && !found;
        const isPastEnd = isDone && found > 0 && !this.#listing.jobs.length;
        return [
            make('p', {class: 'foot'},
                text ? `Found ${amount} with ${isLookup ? 'the key or ID ' : ''}“${textOf(text)}”.` : isEmpty ? `There are ${amount}.` : '',
                isLookup ? link({stream, group, state, text, scan: '1'}, 'Search for it as text') : '',
                this.#isLive ? '' : quietButton('Refresh', () => this.#reload()),
                text || state ? link({stream, group}, 'Show all jobs') : ''),
            isPastEnd && note('This page is empty. ', link({...here(), skip: String(previousPage(Number(here().skip), found))}, `Previous ${noun}s`)),
            !!problem && make('p', {class: 'diagnosis'}, `The search is incomplete: ${problem}.`),
            !!uncovered && make('p', {class: 'diagnosis'}, `Not searched: ${uncovered}.`),
            isEmpty && !!text && searchAdvice(compactText),
            isDone && (isEmpty || PAST_STATES.includes(state ?? '')) && note(`In this queue, ${retention}.`),
        ];
    }

    /** @param {string} title @param {GroupDetails} details */
    #section(title, details) {
        const state = title.toLowerCase();
        const jobs = this.#listing.jobs.filter(job => job.state === state);
        if (!jobs.length) {
            return null;
        }
        const text = textOf(here().text ?? '');
        const count = this.#listing.counts[state];
        const heading = make('h3', {}, text ? `${title}: ${whole.format(count)}` : title);
        const forAll = count > 1 ? bulkActions(this.#source, details, jobs, {text, failed: here().failed}) : [];
        const rows = jobs.map(job => jobRow(job, details, this.#histories.of(job),
            this.#buttons(jobActions(this.#source, details, job)), this.#buttons(pendingActions(this.#source, details, job))));
        return make('div', {id: `${state}-jobs`, class: 'job-section', 'data-key': state},
            make('div', {class: 'bar'}, heading, make('div', {class: 'buttons'}, ...this.#buttons(forAll))),
            make('ol', {class: 'rows'}, ...rows),
            pageLinks(state, jobs.length, count));
    }
}

/** @type {(label: string, action: () => void) => HTMLElement} */
const quietButton = (label, action) => fill(button(label, action, 'quiet'), {'data-key': label});

/** @param {GroupDetails} details */
function stateTabs(details) {
    const {stream, group, state: chosen, text} = here();
    const counts = jobCounts(details);
    return make('ul', {class: 'counts'}, ...titles(details).map((title, i) => {
        const state = title.toLowerCase();
        const tab = link({stream, group, state}, make('b', {}, counts[i] ?? ''));
        return make('li', {}, fill(tab, {'aria-current': state === chosen && !text}, [` ${title}`]));
    }));
}

/** @type {(state: string, shown: number, count: number) => HTMLElement | string} */
function pageLinks(state, shown, count) {
    const route = here();
    const skip = Number(route.skip ?? 0);
    const links = [];
    if (skip > 0) {
        links.push(link({...route, skip: String(previousPage(skip, count))}, `Previous ${state} jobs`));
    }
    if (count > skip + shown) {
        links.push(link({...route, state, skip: route.state && String(skip + shown)}, `More ${state} jobs`));
    }
    return links.length ? make('p', {class: 'foot'}, ...links) : '';
}
