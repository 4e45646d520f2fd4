// One stream: its groups, and its messages.

import {actionButton} from './actions.js';
import {bulkAction} from './bulk-action.js';
import {composer} from './composer.js';
import {$, make} from './dom.js';
import {dateAndTime, duration, whole} from './format.js';
import {age, counted, diagnosis, groupLink, link, loading, named, note, pager, queueLink, render, searchAdvice, streamLink, table} from './lists.js';
import {messageRow} from './message-row.js';
import {shown} from './payload.js';
import {idOf, onJump} from './place.js';
import {Poll} from './poll.js';
import {nameOf, textOf, utf8} from './route.js';
import {go, here} from './views.js';

const LIVE_PAUSE_MS = 1000;
const NUMBER = /^\d{1,19}$/;

export class StreamView {
    #source;
    #groups;
    #messages;
    #typed = $('message-query', HTMLInputElement);
    /** @type {string | undefined} */
    #stream;
    /** A page that is not live is read only once. @type {{url: string, page: MessagePage} | null} */
    #kept = null;
    /** Null until it is read. @type {GroupPage | null} */
    #settings = null;

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#source = source;
        this.#groups = new Poll($('stream-view'), () => source.groups({stream: this.#stream, offset: here().offset}), page => this.#showSettings(page));
        this.#messages = new Poll($('stream-view'), () => this.#load(), page => this.#show(page), LIVE_PAUSE_MS);
        onJump(this.#typed, text => {
            // A plain number is more often an order number than a message ID.
            const from = NUMBER.test(text) ? undefined : idOf(text, Date.now());
            go({stream: this.#stream, from, text: utf8(text) || undefined});
        });
    }

    open() {
        const {stream = '', text = ''} = here();
        if (this.#stream !== stream) {
            this.#settings = null;
            $('stream-view').classList.remove('gone');
            $('stream-add').hidden = true;
            composer('stream-add', this.#source, () => stream, () => this.#refresh());
            ['stream-actions', 'stream-state', 'group-create'].forEach(id => render(id));
            ['group-list', 'message-list'].forEach(id => render(id, loading()));
        }
        this.#stream = stream;
        this.#typed.value = textOf(text);
        render('stream-title', link({view: 'streams'}, 'Streams'), new Text(' / '), named(nameOf(stream)));
        this.#refresh();
    }

    /** @param {import('./actions.js').Action} action */
    #button(action) {
        return actionButton(action, () => this.#refresh());
    }

    /** @param {Right} right */
    #may(right) {
        return !!this.#settings && !this.#settings.isReadOnly && this.#settings.rights.includes(right);
    }

    /** A requeue deletes the dead letter, and adds to its stream or changes its group. @param {Message} message */
    #mayRequeue({origin}) {
        return !!origin && this.#may('trim') && origin.rights.includes('read') && (origin.rights.includes('add') || origin.rights.includes('consume'));
    }

    /** @param {GroupPage | Gone | Problem} page */
    #showSettings(page) {
        $('stream-view').classList.toggle('gone', 'isGone' in page);
        if ('isGone' in page) {
            this.#settings = this.#kept = null;
            $('stream-add').hidden = true;
            ['stream-actions', 'group-create'].forEach(id => render(id));
            render('stream-state', make('p', {class: 'diagnosis'}, 'This stream is gone, or has not had its first message yet.'));
            return;
        }
        showGroups(page);
        if ('problem' in page) {
            return;
        }
        const changesList = !this.#settings || !this.#settings.schedule !== !page.schedule;
        this.#settings = page;
        this.#typed.placeholder = page.schedule?.keyField ? 'Key, text, ID or time' : 'Text, ID or time';
        $('stream-add').hidden = !this.#may('add') || !!page.outcomesOf;
        render('group-create', this.#may('consume') && !page.schedule && this.#button({
            verb: 'Create', subject: 'a group', label: 'Create a group', input: 'Its name', consequence: 'The group gets all messages of this stream. To start elsewhere, reset it afterward.',
            run: typed => this.#source.change('create-group', {stream: this.#stream, group: utf8(typed)}),
        }));
        if (changesList) {
            this.#messages.now();
        }
    }

    /** @param {boolean} hasDeadLetters */
    #showActions(hasDeadLetters) {
        const stream = this.#stream ?? '';
        const {from, to, text = ''} = here();
        render('stream-actions', hasDeadLetters && this.#button(bulkAction(this.#source, 'select-dead-letters', {stream, from, to, text: textOf(text)}, {
            verb: 'Requeue', noun: 'dead letters',
            consequence: 'Each returns to its group, and is deleted here. No other group gets it.',
        })), this.#may('manage') && actionButton({
            verb: 'Delete', subject: 'this stream', label: 'Delete this stream', input: 'Type delete to confirm', check: typed => typed === 'delete' ? '' : 'Type the word delete.',
            consequence: `All its messages and consumer groups are lost, and its settings end, except for SCHEDULE. Only a backup can bring them back.${trackingLoss(this.#settings)}`,
            run: () => this.#source.change('delete-stream', {stream}),
        }, isDone => isDone ? go({view: 'streams'}) : this.#refresh()));
    }

    #refresh() {
        this.#kept = null;
        this.#groups.now();
        this.#messages.now();
    }

    async #load() {
        const url = location.search;
        if (this.#kept?.url === url) {
            return this.#kept.page;
        }
        const {from, to, text = ''} = here();
        const scheduled = this.#settings?.schedule && !to && (text || !from) ? await this.#source.scheduled({stream: this.#stream, text: textOf(text)}) : null;
        // While the leader is still reading a schedule's keys, it refuses this request, and the ordinary list serves.
        if (scheduled && !('problem' in scheduled) && (!text || scheduled.messages.length)) {
            return {...scheduled, next: null, isByTime: true};
        }
        const query = {stream: this.#stream, from, to, text: textOf(text)};
        let page = await this.#source.messages(query);
        while (!('problem' in page) && page.next && !page.messages.length && url === location.search) {
            render('message-list', note(`Searched back to ${parseInt(page.next, 10)}. `, link({stream: this.#stream}, 'Stop')));
            page = await this.#source.messages({...query, to: page.next});
        }
        this.#kept = !('problem' in page) && (from || to || text) ? {url, page} : null;
        return page;
    }

    /** @param {MessagePage | Problem} page */
    #show(page) {
        if ('problem' in page) {
            render('message-list', note(`Messages cannot be read: ${page.problem}`));
            return;
        }
        const {stream, from, to, text} = here();
        const {messages, next} = page;
        this.#showActions(messages.some(message => this.#mayRequeue(message)));
        if (page.isByTime) {
            render('message-list', make('p', {class: 'foot'}, text ? 'The job with this key.' : 'The next ones, in the order of moving.', link({stream, from: '0'}, 'All by ID')),
                messages.length ? make('ol', {class: 'rows'}, ...messages.map(message => this.#scheduledRow(message))) : note('There are no messages.'));
            return;
        }
        const state = from ? `From ${from} onward, oldest first.`
            : text ? `${messages.length ? 'Messages with' : to ? 'No older message contains' : 'No message contains'} “${textOf(text)}”.`
                : to ? `Up to ${to}, newest first.` : 'Live, newest first.';
        render('message-list',
            make('p', {class: 'foot'}, state, from && text ? link({stream, text}, 'Search for it as text') : '',
                !from && text && NUMBER.test(text) ? link({stream, from: text}, 'Jump to it as an ID') : '',
                from || to || text ? link({stream}, 'Follow live') : messages.length ? link({stream, to: messages[0].id}, 'Pause') : ''),
            messages.length ? make('ol', {class: 'rows'}, ...messages.map(message => this.#row(message))) : (!text || !!from) && note(from || to ? 'This page is empty.' : 'There are no messages.'),
            !messages.length && !!text && !from && searchAdvice(page.compactText),
            next !== null && make('p', {class: 'foot'}, from ? link({stream, from: next}, 'Newer messages') : link({stream, text, to: next}, 'Older messages')));
    }

    /** @param {Message} message */
    #row(message) {
        const target = {stream: this.#stream, id: message.id};
        const {origin} = message;
        const failure = origin ? [make('span', {}, 'Failed in ', named(origin.stream), ' / ', named(origin.group),
            ...origin.reason ? [': ', make('bdi', {class: 'reason'}, shown(origin.reason, 'text'))] : [', without a reason'])] : [];
        return messageRow(message, [...failure, ...this.#mayRequeue(message) ? [this.#button({
            verb: 'Requeue', subject: message.id, run: () => this.#source.change('requeue', target),
            consequence: 'Its group gets it again, and it is deleted here. No other group gets it.',
        })] : [], ...this.#scheduleButtons(message)], this.#may('trim') && !this.#settings?.schedule ? make('p', {class: 'delivery'}, this.#button({
            verb: 'Delete', subject: message.id, run: () => this.#source.change('delete-message', target),
            consequence: 'No group gets it anymore, even if it is unread or pending.',
        })) : '');
    }

    /** @param {ScheduledMessage} message */
    #scheduledRow(message) {
        return messageRow(message, [make('span', {}, message.dueMs === null ? "Can't move, because of an invalid time or its size"
            : `Due at ${dateAndTime(message.dueMs ?? 0)}`, ...message.key ? [', with the key ', named(message.key)] : [],
        ...message.rule ? [', and recurs: ', make('code', {}, message.rule)] : [],
        message.skipped ? `. It has skipped ${counted(message.skipped, 'run')} since it last added one.` : ''), ...this.#scheduleButtons(message)]);
    }

    /** @param {Message} message */
    #scheduleButtons({id}) {
        const target = {stream: this.#stream, id};
        const schedule = this.#settings?.schedule;
        return !schedule || !this.#may('trim') ? [] : [...schedule.rightsOnTarget.includes('add') ? [this.#button({
            verb: 'Run now', subject: id, run: () => this.#source.change('run-scheduled', target),
            consequence: 'The target stream gets it now, even if an earlier run is unfinished. A recurring job also keeps its next time, and any other job does not run again.',
        })] : [], this.#button({
            verb: 'Cancel job', dismissal: 'Keep job', subject: id, run: () => this.#source.change('cancel-scheduled', target),
            consequence: 'It is canceled, and never moves to the target stream. A recurring job ends, until an application registers it again.',
        })];
    }
}

/** What deleting the stream does to tracked jobs. @param {GroupPage | null} page */
function trackingLoss(page) {
    if (page?.tracking) {
        return ' The tracking of its jobs ends, but its outcome stream keeps their fields and results until they expire.';
    }
    return page?.outcomesOf ? " Its queue's done and canceled jobs become unknown." : '';
}

/** @param {GroupPage} page */
function inWords({length, isReadOnly, maxAgeMs, expiresInMs, idmp, trimAcked, keepLast, schedule, tracking, outcomesOf}) {
    const state = make('p', {class: 'more'}, `${counted(length, 'message')}.`,
        ...outcomesOf ? [' They are the done and canceled jobs of the queue ', queueLink(outcomesOf), '.'] : [],
        ...isReadOnly ? [' The stream is read-only here, because only its library may change it. See ', link({view: 'machines'}, 'state machines and elections'), '.'] : [],
        !isReadOnly && !maxAgeMs && expiresInMs === undefined && trimAcked === undefined && keepLast === undefined && !schedule ? ' No setting removes them.' : '',
        maxAgeMs ? ` MAXAGE deletes them after ${duration(maxAgeMs)}.` : '',
        trimAcked === undefined ? '' : ` TRIMACKED deletes them once every group has acknowledged them${trimAcked ? `, and keeps at least ${trimAcked}` : ''}.`,
        keepLast === undefined ? '' : ` KEEPLAST keeps only the newest ${counted(keepLast, 'message')}, and those that a group still needs.`,
        ...schedule ? [' SCHEDULE moves each to ', streamLink(schedule.target), ' at the time in its field ', named(schedule.field), '.'] : [],
        ...schedule?.keyField ? [' A message replaces the one with the same value in ', named(schedule.keyField), '.'] : [],
        schedule && schedule.nextMs > 0 ? ` The next is due at ${dateAndTime(schedule.nextMs)}.` : '',
        ...tracking ? [' Its tracked jobs leave their outcomes in ', streamLink(tracking.outcomes), '.'] : [],
        expiresInMs === undefined ? '' : ` The stream expires in ${duration(expiresInMs)}.`,
        idmp ? ` IDMP remembers ${counted(idmp.size, 'ID')} per producer for ${whole.format(idmp.seconds)} s.` : '');
    return [state, !!schedule?.overdueMs && make('p', {class: 'diagnosis'}, `The next message is overdue by ${duration(schedule.overdueMs)}. The leader's log tells why.`),
        !!schedule?.errors && make('p', {class: 'diagnosis'}, `${counted(schedule.errors, 'message')} can't move, because of an invalid time or the size. The leader's log tells which.`)];
}

/** @param {GroupPage | Problem} page */
function showGroups(page) {
    render('stream-state', ...'problem' in page ? [] : inWords(page));
    if ('problem' in page || page.total === 0) {
        render('group-list', note('problem' in page ? `Groups cannot be listed: ${page.problem}` : 'There are none.'));
        return;
    }
    render('group-list', table(['Consumers', 'Lag', 'Pending', 'Age'], page.groups.map(group => ({
        key: group.name, name: groupLink(group), figures: [group.consumers, group.lag, group.pending, age(group.ageMs)], below: diagnosis(group),
    }))), pager(page.total, 'groups'));
}
