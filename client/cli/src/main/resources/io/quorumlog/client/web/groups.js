// The consumer groups of the chosen stream.

import {$, arrange, make, put} from './dom.js';
import {duration, whole} from './format.js';
import {shownName} from './payload.js';
import {Poll} from './poll.js';

class GroupRow {
    #consumers = make('span');
    #pending = make('span');
    #lag = make('span');
    #id = make('span');
    #consumer = make('bdi');
    #since = make('span');
    #oldest = make('span', {class: 'oldest'}, 'Oldest pending: ', this.#id, ', with ', this.#consumer, this.#since);

    /** @param {Bytes} name */
    constructor(name) {
        this.node = make('li', {class: 'group'}, make('bdi', {class: 'group-name', title: shownName(name)}, shownName(name)),
            figure('Consumers', this.#consumers), figure('Pending', this.#pending), figure('Lag', this.#lag), this.#oldest);
    }

    /** @param {Group} group */
    show({consumers, pending, lag, oldest}) {
        put(this.#consumers, whole.format(consumers));
        put(this.#pending, whole.format(pending));
        put(this.#lag, whole.format(lag));
        this.#oldest.hidden = !oldest;
        if (oldest) {
            put(this.#id, oldest.id);
            put(this.#consumer, shownName(oldest.consumer));
            put(this.#since, ` for ${duration(oldest.idleMs)}${oldest.deliveries > 1 ? `, delivered ${whole.format(oldest.deliveries)} times` : ''}`);
        }
    }
}

/**
 * A number in a column. Its label is for screen readers, and for phones, which have no column heads.
 *
 * @param {string} label
 * @param {Element} value
 */
export const figure = (label, value) => make('span', {class: 'n'}, make('span', {class: 'unseen'}, `${label} `), value);

export class Groups {
    #poll;
    /** @type {Bytes} */
    #name = {bytes: 0, payload: ''};
    /** By the name in Base64. @type {Map<string, GroupRow>} */
    #rows = new Map();

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        // The list itself is hidden while there are no groups, so it would never come into view.
        this.#poll = new Poll($('stream-details'), () => source.groups(this.#name), page => this.#show(page));
    }

    /** @param {Bytes} name */
    open(name) {
        this.#name = name;
        this.#show({total: 0, groups: []});
        put($('groups-stream'), shownName(name));
        this.#poll.now();
    }

    /** @param {GroupPage | Problem} page */
    #show(page) {
        const {total, groups} = 'problem' in page ? {total: 0, groups: []} : page;
        const note = 'problem' in page ? `Groups cannot be listed: ${page.problem}`
            : total > groups.length ? `These ${groups.length} of ${whole.format(total)} groups have the largest backlog.` : '';
        put($('groups-note'), note);
        $('groups-note').hidden = !note;
        $('group-listing').hidden = total === 0;
        $('stream-groups').hidden = total === 0 && !note;
        this.#rows = new Map(groups.map(group => {
            const row = this.#rows.get(group.name.payload) ?? new GroupRow(group.name);
            row.show(group);
            return [group.name.payload, row];
        }));
        arrange($('group-list'), [...this.#rows.values()].map(row => row.node));
    }
}
