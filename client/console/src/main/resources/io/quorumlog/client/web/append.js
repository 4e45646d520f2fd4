// Appending an entry, and what is known of it then.

import {$, button, keepFocus, make, put} from './dom.js';
import {missing, took, whole} from './format.js';
import {once, trigger} from './waiting.js';

/** @typedef {import('./source.js').Answer} Answer */

export class Append {
    #source;
    #entries;
    #message = $('message', HTMLTextAreaElement);
    #onlyIf = $('only-if', HTMLInputElement);
    /** What must still be the last entry, if that was asked for. @type {number | null} */
    #pinned = null;
    #lastClient = 0;

    /**
     * @param {import('./source.js').Source} source
     * @param {import('./entries.js').Entries} entries
     */
    constructor(source, entries) {
        this.#source = source;
        this.#entries = entries;
        trigger('append', $('append-button'));
        $('append').addEventListener('submit', event => {
            event.preventDefault();
            this.#send();
        });
        this.#message.addEventListener('keydown', event => {
            if (event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
                event.preventDefault();
                this.#send();
            }
        });
        this.#message.addEventListener('input', () => this.#grow());
        this.#onlyIf.addEventListener('change', () => this.#pin(this.#onlyIf.checked ? this.#lastClient : null));
        this.#pin(null);
        this.#message.value = sessionStorage.getItem('typed') ?? this.#message.value;
        sessionStorage.removeItem('typed');
        this.#grow();
    }

    /** Keeps what was typed while the page is loaded anew. */
    keep() {
        sessionStorage.setItem('typed', this.#message.value);
    }

    /** @param {number} lastClient index of the last entry that a client has appended */
    onCluster(lastClient) {
        this.#lastClient = lastClient;
    }

    #grow() {
        const style = this.#message.style;
        style.height = 'auto';
        style.height = `${Math.min(200, this.#message.scrollHeight + 2)}px`;
    }

    /** @param {number | null} last */
    #pin(last) {
        this.#pinned = last;
        this.#onlyIf.checked = last !== null;
        put($('only-if-text'), last === null ? 'Only if nothing else is appended first'
            : last ? `Only if ${whole.format(last)} is still the last entry` : 'Only if the log is still empty');
    }

    #send() {
        once('append', () => this.#append());
    }

    async #append() {
        const text = this.#message.value;
        if (!text) {
            this.#message.focus();
            return;
        }
        const before = this.#pinned ?? this.#lastClient;
        this.#answer('', '');
        const reply = await this.#source.append(new TextEncoder().encode(text), this.#pinned);
        if (reply.status === 200) {
            this.#entries.own(reply.index);
            if (this.#message.value === text) {
                this.#message.value = '';
            }
            this.#grow();
            this.#pin(null);
            this.#entries.follow();
        }
        this.#answered(reply, text, before);
    }

    /**
     * Says what is known, and no more. Nothing is sent twice by itself.
     *
     * @param {Answer} reply
     * @param {string} text
     * @param {number} before the last entry before it was sent
     */
    #answered({status, index, micros, last, text: reason}, text, before) {
        /** @type {[string, () => void]} */
        const again = ['Send it again', () => this.#send()];
        switch (status) {
            case 200:
                this.#answer('good', `Appended as entry ${whole.format(index)} in ${took(micros)}.`, 'It is on disk on a majority of the nodes.');
                break;
            case 409:
                this.#answer('warn', 'Not appended.', `Entry ${whole.format(last)} was appended in the meantime.`, [
                    ['Show the new entries', () => this.#entries.after(before)], ['Append anyway', () => {
                        this.#pin(null);
                        this.#send();
                    }]]);
                break;
            case 413:
                this.#answer('bad', 'Not appended.', `It is too big: ${reason}.`);
                break;
            case 503:
                this.#answer('bad', 'Not appended:', `${reason}. Your text is still here.`, [again]);
                break;
            case 504:
                this.#answer('warn', 'Uncertain:', `${reason}. It may or may not be in the log. Check before you send it again.`,
                    [[`Search for it after ${whole.format(before)}`, () => this.#look(text, before)]]);
                break;
            default:
                this.#answer('bad', status === 502 ? 'The node rejected it:' : 'Not appended:', `${reason}.`);
        }
    }

    /**
     * Looks whether an uncertain entry is in the log.
     *
     * @param {string} text
     * @param {number} before
     */
    async #look(text, before) {
        const {hits, isDone, trimmed, problem} = await this.#entries.search(text, before);
        const length = new TextEncoder().encode(text).length;
        const found = hits.findLast(entry => entry.bytes === length); // others only contain it
        if (found) {
            this.#answer('good', 'It is in the log:', `entry ${whole.format(found.index)}. Don’t send it again.`);
        } else if (isDone && trimmed) {
            const which = missing({first: before + 1, last: before + trimmed});
            this.#answer('warn', 'Still uncertain:', `${which} It may have been among them.`, [['Send it again', () => this.#send()]]);
        } else if (isDone) {
            this.#answer('warn', 'It is not in the log', 'so far.', [['Send it again', () => this.#send()]]);
        } else {
            this.#answer('warn', 'Still uncertain:', problem || 'the search has not finished. Continue it below.',
                [[`Search for it after ${whole.format(before)}`, () => this.#look(text, before)]]);
        }
    }

    /**
     * @param {string} look
     * @param {string} first
     * @param {string} [rest]
     * @param {[string, () => void][]} [actions]
     */
    #answer(look, first, rest = '', actions = []) {
        $('answer').className = `answer ${look}`;
        $('answer').replaceChildren(...first ? [make('b', {}, first), ` ${rest}`] : []);
        keepFocus($('answer-buttons'), () => $('answer-buttons').replaceChildren(...actions.map(([label, action]) => trigger('append', button(label, action)))), this.#message);
    }
}
