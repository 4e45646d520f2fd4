// The form that adds a message to a stream.

import {showOutcome} from './actions.js';
import {$, button, make} from './dom.js';
import {link} from './lists.js';
import {shownName} from './payload.js';
import {nameOf, utf8} from './route.js';
import {here} from './views.js';
import {once, trigger} from './waiting.js';

/**
 * Replaces the form's last element with empty fields.
 *
 * @param {string} id of the form
 * @param {import('./source.js').Source} source
 * @param {() => string} stream as a byte string
 * @param {() => void} onAdded
 */
export function composer(id, source, stream, onAdded) {
    const action = `${id} ${stream()}`;
    const pairs = make('div');
    const output = make('output', {class: 'answer'});
    const addPair = () => {
        const number = pairs.children.length ? ` ${pairs.children.length + 1}` : '';
        const name = make('input', {type: 'text', 'aria-label': `Field${number}`, placeholder: 'Field', value: number ? '' : 'text'});
        const value = make('textarea', {rows: 1, 'aria-label': `Value${number}`, placeholder: 'Text or JSON', spellcheck: false});
        pairs.append(make('div', {class: 'field'}, name, value, number ? '' : trigger(action, make('button', {class: 'primary'}, 'Add'))));
        return name;
    };
    addPair();
    const form = $(id, HTMLFormElement);
    form.lastElementChild?.replaceChildren(pairs, make('div', {class: 'foot'}, button('Another field', () => addPair().focus(), 'quiet'), output));
    form.onkeydown = event => {
        if (event.target instanceof HTMLTextAreaElement && event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
            event.preventDefault();
            form.requestSubmit();
        }
    };
    form.onsubmit = event => {
        event.preventDefault();
        once(action, () => send(stream()));
    };

    /** @param {string} target */
    async function send(target) {
        const values = [...pairs.querySelectorAll('textarea')];
        const typed = [...pairs.querySelectorAll('input')].map((name, i) => [name.value, values[i].value]);
        if (typed.every(([, value]) => !value)) {
            values[0].focus();
            return;
        }
        output.replaceChildren();
        const words = typed.filter(([name, value]) => name || value).flat();
        const answer = await source.change('add', {stream: target}, words.map(word => btoa(utf8(word))).join());
        const name = shownName(nameOf(target));
        showOutcome(output, answer);
        if (answer.status === 200) {
            values.filter((value, i) => value.value === typed[i][1]).forEach(value => value.value = '');
            if (here().stream !== target) {
                output.append(' ', link({stream: target}, `Show it in the stream ${name}`));
            }
            onAdded();
        } else if (!output.checkVisibility()) {
            // The user has left the form, but must still learn of the failure.
            showOutcome($('outcome'), {...answer, text: `adding to ${name}: ${answer.text}`});
        }
    }
}
