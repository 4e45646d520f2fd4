// The list of streams, one page at a time.

import {$, arrange, button, keepFocus, make, put} from './dom.js';
import {whole} from './format.js';
import {figure, Groups} from './groups.js';
import {Messages} from './messages.js';
import {shownName} from './payload.js';
import {Poll} from './poll.js';

const FIRST = '0';

class StreamRow {
    #length = make('span');
    #lag = make('span');
    #lagColumn = figure('Largest lag', this.#lag);
    #lastId = make('span', {class: 'message-id'});
    #name;

    /**
     * @param {Bytes} name
     * @param {() => void} onChoose
     */
    constructor(name, onChoose) {
        this.#name = button(shownName(name), onChoose);
        this.#name.title = shownName(name);
        this.node = make('li', {class: 'stream'}, this.#name, figure('Length', this.#length), this.#lagColumn, this.#lastId);
    }

    /** @param {Stream} stream */
    show(stream) {
        put(this.#length, whole.format(stream.length));
        put(this.#lag, whole.format(stream.lag ?? 0));
        this.#lagColumn.hidden = stream.lag === undefined;
        put(this.#lastId, stream.lastId);
    }

    /** @param {boolean} isChosen */
    mark(isChosen) {
        this.#name.setAttribute('aria-pressed', String(isChosen));
    }
}

export class Streams {
    #filter = $('stream-filter', HTMLInputElement);
    #groups;
    #messages;
    #poll;
    /** The cursors of the earlier pages and of this one. */
    #cursors = [FIRST];
    /** @type {string | null} */
    #next = null;
    /** By the name in Base64. @type {Map<string, StreamRow>} */
    #rows = new Map();
    /** @type {string | null} */
    #chosen = null;

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#groups = new Groups(source);
        this.#messages = new Messages(source);
        this.#poll = new Poll($('streams'), () => source.streams(this.#cursors.at(-1) ?? FIRST, this.#filter.value), page => this.#show(page));
        this.#filter.addEventListener('input', () => this.#turnTo([FIRST]));
        $('streams-next').addEventListener('click', () => this.#next && this.#turnTo([...this.#cursors, this.#next]));
        $('streams-previous').addEventListener('click', () => this.#cursors.length > 1 && this.#turnTo(this.#cursors.slice(0, -1)));
    }

    /** @param {string[]} cursors */
    #turnTo(cursors) {
        this.#cursors = cursors;
        this.#next = null;
        this.#poll.now();
    }

    /** @param {StreamPage | Problem} page */
    #show(page) {
        const note = 'problem' in page ? `Streams cannot be listed: ${page.problem}` : this.#note(page);
        put($('streams-note'), note);
        $('streams-note').hidden = !note;
        if ('problem' in page) {
            return;
        }
        this.#next = page.next;
        put($('streams-total'), page.total ? whole.format(page.total) : '');
        this.#filter.hidden = page.total === 0 && !this.#filter.value;
        $('stream-listing').hidden = page.streams.length === 0;
        this.#rows = new Map(page.streams.map(stream => {
            const row = this.#rows.get(stream.name.payload) ?? new StreamRow(stream.name, () => this.#choose(stream.name, true));
            row.show(stream);
            row.mark(stream.name.payload === this.#chosen);
            return [stream.name.payload, row];
        }));
        keepFocus($('stream-list'), () => arrange($('stream-list'), [...this.#rows.values()].map(row => row.node)));
        keepFocus($('stream-pages'), () => {
            $('streams-previous').hidden = this.#cursors.length === 1;
            $('streams-next').hidden = page.next === null;
        });
        if (this.#chosen === null && page.streams.length > 0) {
            this.#choose(page.streams[0].name, false);
        }
    }

    /** @param {StreamPage} page */
    #note({total, streams, next}) {
        if (total === 0) {
            return 'There are no streams yet. XADD creates one with its first message.';
        }
        if (streams.length > 0) {
            return '';
        }
        return next ? 'No name has matched so far.' : this.#cursors.length > 1 ? 'There are no more streams.' : 'No name contains this text.';
    }

    /**
     * @param {Bytes} name
     * @param {boolean} isByHand
     */
    #choose(name, isByHand) {
        this.#chosen = name.payload;
        this.#rows.forEach((row, key) => row.mark(key === this.#chosen));
        $('stream-details').hidden = false;
        this.#groups.open(name);
        this.#messages.open(name);
        if (isByHand) {
            $('messages-title').scrollIntoView({block: 'nearest'}); // On a phone, the details are below the list.
        }
    }
}
