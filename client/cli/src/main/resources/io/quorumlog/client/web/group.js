// One consumer group: why it is stuck, and what frees it.

import {actionButton} from './actions.js';
import {$, make} from './dom.js';
import {dateAndTime, duration, whole} from './format.js';
import {groupActions, jobActions} from './group-actions.js';
import {lagChart, throughputChart} from './group-charts.js';
import {attemptOf, counted, diagnosis, holder, keyInWords, link, loading, named, note, pager, render, streamLink, table} from './lists.js';
import {messageRow} from './message-row.js';
import {shown} from './payload.js';
import {Poll} from './poll.js';
import {jobCounts, STATES} from './queues.js';
import {nameOf} from './route.js';
import {Throughput} from './throughput.js';
import {go, here} from './views.js';

const PARTS = ['group-state', 'throughput-chart', 'group-chart', 'failure-list', 'consumer-list', 'pending-list'];
const TOO_OLD = 'This needs version 0.7 on all members.';

export class GroupView {
    #source;
    #poll;
    #target = {stream: '', group: ''};
    #throughput = new Throughput();

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#source = source;
        this.#poll = new Poll($('group-view'), () => source.group({...here(), ...this.#target}), page => this.#show(page));
    }

    open() {
        const {stream = '', group = ''} = here();
        if (this.#target.stream !== stream || this.#target.group !== group) {
            this.#throughput = new Throughput();
            render('group-actions');
            PARTS.forEach(id => render(id, loading()));
        }
        this.#target = {stream, group};
        render('group-title', link({view: 'streams'}, 'Streams'), new Text(' / '), streamLink(nameOf(stream)), new Text(' / '), named(nameOf(group)));
        this.#poll.now();
    }

    /** @param {import('./actions.js').Action} action */
    #button(action) {
        return actionButton(action, () => this.#poll.now());
    }

    /** @param {GroupDetails | Problem} page */
    #show(page) {
        if ('problem' in page) {
            PARTS.forEach(id => render(id, note('Unknown.')));
            render('group-state', make('p', {class: 'diagnosis'}, `The group cannot be read: ${page.problem}`));
            return;
        }
        const {members, deliveries} = page;
        this.#showActions(page);
        render('group-state', make('ul', {class: 'counts'}, ...jobCounts(page).map((count, i) => make('li', {}, make('b', {}, count), ` ${STATES[i]}`))),
        diagnosis(page), policyTable(page.policy),
        page.lag > 0 && make('p', {class: 'more'}, link({stream: this.#target.stream, from: page.lastDeliveredId}, 'Show the stream at its position')),
        page.waiting > 0 && make('div', {id: 'waiting-keys'}, note(`${counted(page.waiting, 'pending message')} must wait for an earlier one with the same key.`),
            ...page.keys.map(key => note(...keyInWords(key)))));
        if (page.activity) {
            this.#throughput.add(page.activity);
        }
        render('throughput-chart', ...page.activity ? throughputChart(this.#throughput, $('throughput-chart').clientWidth) : [note(TOO_OLD)]);
        render('failure-list', failureList(page, this.#target.stream));
        render('group-chart', ...lagChart(page, $('group-chart').clientWidth));
        render('consumer-list', members.length ? table(['Pending', 'Idle'], members.map(({name, pending, idleMs}) =>
            ({key: name, name: named(name), figures: [pending, duration(idleMs)]}))) : note('There are none.'), pager(page.consumers, 'consumers'));
        render('pending-list', deliveries.length ? make('ol', {class: 'rows'}, ...deliveries.map(delivery => this.#row(delivery, page))) : note('There are none.'),
            make('p', {class: 'foot'}, here().after ? link(this.#target, 'Oldest pending messages') : '',
                page.hasMore ? link({...this.#target, after: deliveries.at(-1)?.id}, 'More pending messages') : ''));
    }

    /** @param {GroupDetails} page */
    #showActions({rights, pausedSinceMs}) {
        const target = this.#target;
        render('group-actions', ...rights.includes('manage') ? [...groupActions(this.#source, target, pausedSinceMs > 0).map(action => this.#button(action)), actionButton({
            verb: 'Delete', subject: 'this group', label: 'Delete this group', consequence: 'Its position, its policy and its list of pending messages are lost. The messages stay in the stream.',
            run: () => this.#source.change('delete-group', target),
        }, isDone => isDone ? go({stream: target.stream}) : this.#poll.now())] : []);
    }

    /** @param {Delivery} delivery @param {GroupDetails} page */
    #row(delivery, {rights, policy}) {
        const actions = rights.includes('consume') ? jobActions(this.#source, this.#target, delivery, policy) : [];
        return messageRow(delivery.id, delivery.message, [make('span', {}, ...holder(delivery, policy)), ...actions.map(action => this.#button(action))]);
    }
}

/** @param {GroupDetails} page @param {string} stream */
function failureList({failures, policy}, stream) {
    if (!failures?.length) {
        return note(failures ? 'The leader has no reasons.' : TOO_OLD);
    }
    return make('ol', {class: 'rows'}, ...failures.map(({id, atMs, attempt, reason}) => make('li', {class: 'failure'},
        make('bdi', {class: 'reason'}, shown(reason, 'text')),
        make('span', {class: 'more'}, `${dateAndTime(atMs)}, ${attemptOf(attempt, policy)}, job `, link({stream, from: id}, id)))));
}

/** @param {number} ms */
const exactly = ms => ms % 60_000 || ms > 3_600_000 ? `${ms / 1000} s` : `${ms / 60_000} min`;

/** @param {Group['policy']} policy */
function policyTable({redeliverMs, backoffMs, maxDeliveries, deadLetters, maxPending, orderBy, rate}) {
    /** @type {[string, Node | string][]} */
    const rows = [
        ['Timeout', redeliverMs ? exactly(redeliverMs) : 'None, so a job stays with its worker until it is claimed'],
        ['Backoff', backoffMs ? `Doubles up to ${exactly(backoffMs)}` : 'None'],
        ['Attempts', maxDeliveries ? whole.format(maxDeliveries) : 'Unlimited'],
        ['Dead letters', deadLetters ? streamLink(deadLetters) : 'None'],
        ['Limit in flight', maxPending ? whole.format(maxPending) : 'None'],
        ['Rate limit', rate ?? 'None'],
        ['Order by', orderBy ? named(orderBy) : 'None'],
    ];
    return make('dl', {class: 'policy'}, ...rows.flatMap(([name, value]) => [make('dt', {}, name), make('dd', {}, value)]));
}
