// One consumer group: why it is stuck, and what frees it.

import {actionButton} from './actions.js';
import {$, make} from './dom.js';
import {clock, duration} from './format.js';
import {lagChart} from './lag-chart.js';
import {counted, diagnosis, holder, keyInWords, link, named, note, pager, render, streamLink, table} from './lists.js';
import {messageRow} from './message-row.js';
import {idOf} from './place.js';
import {Poll} from './poll.js';
import {nameOf, utf8} from './route.js';
import {go, here} from './views.js';

const END = '18446744073709551615-18446744073709551615';

/** @param {string} typed */
const positionOf = typed => typed.trim() === '$' ? END : idOf(typed.trim(), Date.now());

export class GroupView {
    #source;
    #poll;
    #target = {stream: '', group: ''};

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#source = source;
        this.#poll = new Poll($('group-view'), () => source.group({...here(), ...this.#target}), page => this.#show(page));
    }

    open() {
        const {stream = '', group = ''} = here();
        if (this.#target.stream !== stream || this.#target.group !== group) {
            ['group-state', 'group-chart', 'consumer-list', 'pending-list'].forEach(id => render(id));
        }
        this.#target = {stream, group};
        render('group-title', link({view: 'streams'}, 'Streams'), new Text(' / '), streamLink(nameOf(stream)), new Text(' / '), named(nameOf(group)));
        /** A time of day is resolved once, so that the reset goes where the preview said. @type {string | undefined} */
        let position;
        render('group-actions', this.#button({
            verb: 'Reset', subject: 'this group', input: 'A time such as 14:30 or 2026-12-24 18:00, an ID, 0 for the start, or $ for the end',
            consequence: 'It gets all messages from there on, even those that it has processed, and skips unread ones before. Pending messages stay pending, but $ skips those that wait for their ORDERBY key.',
            check: typed => positionOf(typed) ? '' : 'Enter a time or an ID.',
            preview: async typed => {
                position = positionOf(typed);
                return resetInWords(position ?? '', await this.#source.lag({stream, id: position}));
            },
            run: () => this.#source.change('seek', {stream, group, id: position}),
        }), actionButton({
            verb: 'Delete', subject: 'this group', label: 'Delete this group', consequence: 'Its position, its policy and its list of pending messages are lost. The messages stay in the stream.',
            run: () => this.#source.change('delete-group', {stream, group}),
        }, isDone => isDone ? go({stream}) : this.#poll.now()));
        this.#poll.now();
    }

    /** @param {import('./actions.js').Action} action */
    #button(action) {
        return actionButton(action, () => this.#poll.now());
    }

    /** @param {GroupDetails | Problem} page */
    #show(page) {
        if ('problem' in page) {
            render('group-state', make('p', {class: 'diagnosis'}, `The group cannot be read: ${page.problem}`));
            return;
        }
        const {members, deliveries} = page;
        render('group-state', diagnosis(page), make('p', {class: 'more'}, ...inWords(page.policy), ' ',
            page.lag ? link({stream: this.#target.stream, from: page.lastDeliveredId}, 'Show the stream at its position') : ''),
        page.waiting > 0 && make('div', {id: 'waiting-keys'}, note(`${counted(page.waiting, 'pending message')} must wait for an earlier one with the same key.`),
            ...page.keys.map(key => note(...keyInWords(key)))));
        render('group-chart', ...lagChart(page, $('group-chart').clientWidth));
        render('consumer-list', members.length ? table(['Pending', 'Idle'], members.map(({name, pending, idleMs}) =>
            ({key: name, name: named(name), figures: [pending, duration(idleMs)]}))) : note('There are none.'), pager(page.consumers, 'consumers'));
        render('pending-list', deliveries.length ? make('ol', {class: 'rows'}, ...deliveries.map(delivery => this.#row(delivery))) : note('There are none.'),
            make('p', {class: 'foot'}, here().after ? link(this.#target, 'Oldest pending messages') : '',
                page.hasMore ? link({...this.#target, after: deliveries.at(-1)?.id}, 'More pending messages') : ''));
    }

    /** @param {Delivery} delivery */
    #row(delivery) {
        const {id} = delivery;
        const target = {...this.#target, id};
        return messageRow(id, delivery.message, [make('span', {}, ...holder(delivery)), this.#button({
            verb: 'Acknowledge', subject: id, consequence: 'It counts as processed, and this group does not get it again.',
            run: () => this.#source.change('acknowledge', target),
        }), !delivery.message ? '' : this.#button({
            verb: 'Claim', subject: id, input: 'For which consumer', consequence: 'That consumer gets it when it reads its own pending messages, unless a policy redelivers it first. Its delivery count starts again.',
            run: typed => this.#source.change('claim', {...target, consumer: utf8(typed)}),
        })]);
    }
}

/** @type {(position: string, result: {lag: number} | Problem) => string} */
function resetInWords(position, result) {
    const at = /^\d{13}(-|$)/.test(position) && new Date(parseInt(position, 10));
    const place = position === END ? 'the end' : at ? `${at.toLocaleDateString('sv')} ${clock(Number(at))} local time` : position === '0' ? 'the start' : `the ID ${position}`;
    return `The group continues at ${place}. ${'problem' in result ? `Its lag there is unknown: ${result.problem}` : `Its lag will be ${counted(result.lag, 'message')}.`}`;
}

/** @param {Group['policy']} policy */
function inWords({redeliverMs, backoffMs, maxDeliveries, deadLetters, maxPending, orderBy}) {
    return [redeliverMs ? `Policy: redeliver after ${redeliverMs / 1000} s${backoffMs ? `, doubling up to ${backoffMs / 1000} s` : ''}.`
        : 'No redelivery policy: a pending message waits until a consumer claims or acknowledges it.',
    ...orderBy ? [' Messages with the same ', named(orderBy), ' are delivered one at a time.'] : [],
    maxPending ? ` At most ${counted(maxPending, 'message')} may be in flight.` : '',
    ...deadLetters ? [` After delivery ${maxDeliveries}, move it to `, streamLink(deadLetters), '.'] : []];
}
