// One entry in the list.

import {button, make, put} from './dom.js';
import {clock, missing, whole, zone} from './format.js';
import {counted} from './lists.js';
import {cutBytes, shown} from './payload.js';
import {payloadLink} from './source.js';

/** Up to so many members are named one by one. */
const MOST_NAMED = 5;

/** Room for the members that have an entry, in px; at least for the column's head. @param {number} members */
export const disksWidth = members => members > MOST_NAMED ? 55 : Math.max(55, 19 * members - 2);

export class EntryRow {
    #payload = make('span', {class: 'payload'});
    #holders = make('span', {class: 'holders'});
    #rest = make('span', {class: 'rest'});
    #index;
    #held = '';

    /**
     * @param {Entry} entry
     * @param {() => void} onOpen
     */
    constructor(entry, onOpen) {
        this.entry = entry;
        const utc = new Date(entry.at).toISOString();
        this.#index = button(whole.format(entry.index), onOpen, 'index');
        this.node = make('li', {class: 'entry'}, this.#index, make('time', {datetime: utc, title: utc}, `${clock(entry.at, true)} ${zone(entry.at)}`),
            this.#payload, this.#holders);
    }

    /**
     * @param {string} format
     * @param {boolean} isOpen
     * @param {boolean} isMine whether it was appended in this page
     */
    show(format, isOpen, isMine) {
        this.node.classList.toggle('open', isOpen || format === 'json');
        this.node.classList.toggle('mine', isMine);
        this.#index.setAttribute('aria-expanded', String(isOpen));
        put(this.#payload, shown(this.entry, format));
        const cut = cutBytes(this.entry);
        if (isOpen && !this.#rest.firstChild) {
            this.#rest.append(cut ? `${whole.format(cut)} more bytes. ` : '', payloadLink(this.entry.index, `Download ${counted(this.entry.bytes, 'byte')}`));
        }
        if (isOpen) {
            this.node.append(this.#rest);
        } else {
            this.#rest.remove();
        }
    }

    /** Says which members have the entry on disk. @param {Member[]} members */
    hold(members) {
        if (members.some(m => m.answers && m.firstPlain > this.entry.index)) {
            this.#held = '';
            this.#holders.title = '';
            put(this.#holders, 'trimmed');
            return;
        }
        const holds = members.map(m => !m.answers ? 'unknown' : m.durable >= this.entry.index ? 'yes' : 'no');
        const key = holds.join();
        if (this.#held === key) {
            return;
        }
        this.#held = key;
        const who = members.flatMap((m, i) => holds[i] === 'yes' ? [m.id] : []);
        const unknown = members.filter(m => !m.answers && m.id !== null).map(m => m.id);
        this.#holders.replaceChildren(make('span', {class: 'unseen'}, who.length ? `on node ${who.join(', ')}` : 'not on any reachable node'),
            ...members.length > MOST_NAMED ? [make('i', {class: 'count', 'aria-hidden': true}, `${who.length} of ${members.length}`)]
                : members.map((m, i) => make('i', {class: holds[i], 'aria-hidden': true}, String(m.id ?? '?'))));
        this.#holders.title = `On disk on node ${who.join(', ') || '–'}${unknown.length ? `; node ${unknown.join(', ')} unreachable` : ''}`;
    }
}

/** What stands for entries that are trimmed. @param {Stretch} trimmed */
export const trimmedRow = trimmed => make('li', {class: 'gap'}, missing(trimmed));

/**
 * The row between two entries of different terms. Gaps within a term are too common to show.
 *
 * @param {Entry} entry
 * @param {Entry} before
 */
export function gapRow(entry, before) {
    const [first, last] = [before.index + 1, entry.index - 1];
    const which = first === last ? whole.format(first) : `${whole.format(first)} to ${whole.format(last)}`;
    const own = first === last ? 'an internal entry' : 'internal entries';
    return make('li', {class: 'gap'}, `Term ${entry.term} begins. ${which} ${first === last ? 'is' : 'are'} ${own}.`);
}
