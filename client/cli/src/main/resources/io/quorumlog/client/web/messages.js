// The messages of the chosen stream, newest first.

import {$, arrange, button, keepFocus, make, put} from './dom.js';
import {whole} from './format.js';
import {cutBytes, shown, shownName} from './payload.js';
import {Poll} from './poll.js';

export class Messages {
    #poll;
    /** @type {Bytes} */
    #name = {bytes: 0, payload: ''};
    /** The ID below which the page starts; null for the newest messages. @type {string | null} */
    #before = null;
    /** @type {string | null} */
    #oldest = null;
    /** By content, because a stream that was deleted may use its IDs again. @type {Map<string, HTMLElement>} */
    #rows = new Map();

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#poll = new Poll($('stream-messages'), () => source.messages(this.#name, this.#before), page => this.#show(page));
        $('messages-newest').addEventListener('click', () => this.#turnTo(null));
        $('messages-older').addEventListener('click', () => this.#turnTo(this.#oldest));
    }

    /** @param {Bytes} name */
    open(name) {
        this.#name = name;
        this.#oldest = null;
        this.#rows.clear();
        $('message-list').replaceChildren();
        put($('messages-stream'), shownName(name));
        this.#turnTo(null);
    }

    /** @param {string | null} before */
    #turnTo(before) {
        this.#before = before;
        put($('messages-which'), before ? 'Older messages in' : 'Newest messages in');
        this.#poll.now();
    }

    /** @param {MessagePage | Problem} page */
    #show(page) {
        const note = 'problem' in page ? `Messages cannot be read: ${page.problem}` : page.messages.length ? '' : 'There are no messages.';
        put($('messages-note'), note);
        $('messages-note').hidden = !note;
        if ('problem' in page) {
            return;
        }
        this.#oldest = page.messages.at(-1)?.id ?? null;
        this.#rows = new Map(page.messages.map(message => {
            const key = JSON.stringify(message);
            return [key, this.#rows.get(key) ?? row(message)];
        }));
        keepFocus($('message-list'), () => arrange($('message-list'), [...this.#rows.values()]));
        keepFocus($('message-pages'), () => {
            $('messages-newest').hidden = this.#before === null;
            $('messages-older').hidden = !page.hasOlder;
        });
    }
}

/** One line, which its ID opens to a line per field. @param {Message} message */
function row({id, fields, moreFields}) {
    const pairs = fields.flatMap((name, i) => i % 2 ? [] : [make('span', {class: 'pair'}, make('i', {}, ...word(name), ' '), ...word(fields[i + 1]))]);
    if (moreFields) {
        pairs.push(make('span', {class: 'pair'}, make('i', {}, `and ${whole.format(moreFields)} more fields`)));
    }
    const opener = button(id, () => opener.setAttribute('aria-expanded', String(node.classList.toggle('open'))), 'message-id');
    opener.setAttribute('aria-expanded', 'false');
    const node = make('li', {class: 'stream-message'}, opener, make('span', {class: 'payload'}, ...pairs));
    return node;
}

/** A field's name or value. Right-to-left text must not move its neighbors. @param {Bytes} bytes */
function word(bytes) {
    const cut = cutBytes(bytes);
    return [make('bdi', {}, shown(bytes, 'text')), ...cut ? [make('i', {}, ` and ${whole.format(cut)} more bytes`)] : []];
}
