// One queue, which is a consumer group: its jobs, why it is stuck, and what frees it.

import {actionButton} from './actions.js';
import {$, make} from './dom.js';
import {dateAndTime, duration, whole} from './format.js';
import {groupActions} from './group-actions.js';
import {lagChart, throughputChart} from './group-charts.js';
import {JobList} from './job-list.js';
import {counted, keyInWords, link, loading, named, note, pager, queueState, render, streamLink, table} from './lists.js';
import {shown} from './payload.js';
import {Poll} from './poll.js';
import {nameOf} from './route.js';
import {Throughput} from './throughput.js';
import {go, here} from './views.js';

const PARTS = ['group-state', 'throughput-chart', 'group-chart', 'failure-list', 'consumer-list', 'group-policy'];
const ON_DEAD = 'Each job here is a call to the handler of dead jobs. Acknowledging or purging skips calls, and keeps their dead letters.';

export class GroupView {
    #source;
    #poll;
    #jobs;
    #target = {stream: '', group: ''};
    #throughput = new Throughput();

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#source = source;
        this.#jobs = new JobList(source, () => this.#poll.now());
        this.#poll = new Poll($('group-view'), () => source.group({...this.#target, offset: here().offset}), page => this.#show(page));
    }

    open() {
        const {stream = '', group = ''} = here();
        if (this.#target.stream !== stream || this.#target.group !== group) {
            this.#throughput = new Throughput();
            this.#jobs.reset();
            $('group-view').classList.remove('gone');
            render('group-actions');
            PARTS.forEach(id => render(id, loading()));
        }
        this.#target = {stream, group};
        render('group-title', new Text('Group '), named(nameOf(group)), new Text(' of the stream '), streamLink(nameOf(stream)));
        this.#jobs.open();
        this.#poll.now();
    }

    /** @param {import('./actions.js').Action} action */
    #button(action) {
        return actionButton(action, () => this.#poll.now());
    }

    /** @param {GroupDetails | Gone | Problem} page */
    #show(page) {
        $('group-view').classList.toggle('gone', 'isGone' in page);
        if ('isGone' in page) {
            this.#jobs.onGroup(null);
            render('group-actions');
            render('group-state', make('p', {class: 'diagnosis'}, 'This group is gone, or has never existed. ', link({view: 'queues'}, 'Show all queues')));
            return;
        }
        if ('problem' in page) {
            this.#jobs.onGroup(null);
            PARTS.forEach(id => render(id, note('Unknown.')));
            render('group-state', make('p', {class: 'diagnosis'}, `The group cannot be read: ${page.problem}`));
            return;
        }
        this.#showActions(page);
        this.#jobs.onGroup(page);
        render('group-state', queueState(page), page.isOnDead && note(ON_DEAD));
        render('group-policy', policyTable(page),
            page.lag > 0 && make('p', {class: 'more'}, link({stream: this.#target.stream, from: page.lastDeliveredId}, 'Show the stream at its position')),
            page.waiting > 0 && make('div', {id: 'waiting-keys'}, note(`${counted(page.waiting, 'pending message')} must wait for an earlier one with the same key.`),
                ...page.keys.map(key => note(...keyInWords(key)))));
        this.#throughput.add(page.activity);
        render('throughput-chart', ...throughputChart(this.#throughput, $('throughput-chart').clientWidth));
        render('failure-list', failureList(page, this.#target),
            page.hasMoreFailures && note(`There are more reasons than these ${page.failures.length}. Search the jobs to find another.`));
        render('group-chart', ...lagChart(page, $('group-chart').clientWidth));
        render('consumer-list', workerList(page), pager(page.consumers, 'workers'));
    }

    /** @param {GroupDetails} page */
    #showActions({rights, pausedSinceMs, tracking}) {
        const caution = tracking ? " Its tracked jobs can't be looked up or submitted without it." : '';
        const target = this.#target;
        render('group-actions', ...rights.includes('manage') ? [...groupActions(this.#source, target, pausedSinceMs > 0, !!tracking).map(action => this.#button(action)), actionButton({
            verb: 'Delete', subject: 'this group', label: 'Delete this group', consequence: `Its position, its policy and its list of pending messages are lost. The messages stay in the stream.${caution}`,
            run: () => this.#source.change('delete-group', target),
        }, isDone => isDone ? go({stream: target.stream}) : this.#poll.now())] : []);
    }
}

/** @param {GroupDetails} page */
function workerList({members, consumers}) {
    const rows = members.map(({name, pending, idleMs, isLive}) => ({
        key: name, name: named(name), figures: [pending, duration(idleMs)],
        below: isLive ? null : make('p', {class: 'diagnosis'}, `Presumed dead: not seen for ${duration(idleMs)}.`),
    }));
    return rows.length ? table(['Pending', 'Idle'], rows) : note(consumers ? 'This page is empty.' : 'There are none.');
}

/** @param {GroupDetails} page @param {import('./route.js').Route} target */
function failureList({failures}, target) {
    if (!failures.length) {
        return note('No failure is recorded.');
    }
    const rows = failures.map(({count, id, atMs, attempt, reason}) => make('li', {class: 'failure'},
        make('bdi', {class: 'reason'}, shown(reason, 'text')),
        make('span', {class: 'more'}, link({...target, text: atob(reason.payload), failed: id}, counted(count, 'failure')),
            `, last at ${dateAndTime(atMs)}, in attempt ${whole.format(attempt)} of job `, link({...target, text: id}, id))));
    return make('ol', {class: 'rows'}, ...rows);
}

/** @param {number} ms */
const exactly = ms => ms % 60_000 || ms > 3_600_000 ? `${ms / 1000} s` : `${ms / 60_000} min`;

/** @param {GroupDetails} page */
function policyTable({policy, tracking, keepDead, deadLetters: deadCount}) {
    const {redeliverMs, backoffMs, maxDeliveries, deadLetters, maxPending, orderBy, rate} = policy;
    /** @type {[string, Node | string][]} */
    const rows = [
        ['Timeout', redeliverMs ? exactly(redeliverMs) : 'None, so a job stays with its worker until it is claimed'],
        ['Backoff', backoffMs ? `Doubles up to ${exactly(backoffMs)}` : 'None'],
        ['Attempts', maxDeliveries ? whole.format(maxDeliveries) : 'Unlimited'],
        ['Dead letters', deadLetters ? streamLink(deadLetters) : 'None'],
        ['Keep dead', keepDead !== undefined ? `The newest ${whole.format(keepDead)}` : deadCount === null ? 'Unknown' : 'No limit'],
        ['Running at most', maxPending ? whole.format(maxPending) : 'None'],
        ['Rate limit', rate ?? 'None'],
        ['Order by', orderBy ? named(orderBy) : 'None'],
    ];
    if (tracking) {
        rows.push(['Outcomes', make('span', {}, streamLink(tracking.outcomes), `, kept for up to ${duration(tracking.keepMs)}`)]);
    }
    return make('dl', {class: 'policy'}, ...rows.flatMap(([name, value]) => [make('dt', {}, name), make('dd', {}, value)]));
}
