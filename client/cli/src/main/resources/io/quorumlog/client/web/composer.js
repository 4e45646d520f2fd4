// The form that adds a message to a stream.

import {showOutcome} from './actions.js';
import {$, button, make} from './dom.js';
import {utf8} from './route.js';

/**
 * @param {string} id of the form
 * @param {import('./source.js').Source} source
 * @param {() => string} stream as a byte string
 * @param {() => void} onAdded
 */
export function composer(id, source, stream, onAdded) {
    const pairs = make('div');
    const output = make('output', {class: 'answer'});
    const addPair = () => {
        const number = pairs.children.length ? ` ${pairs.children.length + 1}` : '';
        const name = make('input', {type: 'text', 'aria-label': `Field${number}`, placeholder: 'Field', value: number ? '' : 'text'});
        const value = make('textarea', {rows: 1, 'aria-label': `Value${number}`, placeholder: 'Text or JSON', spellcheck: false});
        pairs.append(make('div', {class: 'field'}, name, value, number ? '' : make('button', {class: 'primary'}, 'Add')));
        return name;
    };
    addPair();
    const form = $(id, HTMLFormElement);
    form.append(pairs, make('div', {class: 'foot'}, button('Another field', () => addPair().focus(), 'quiet'), output));
    form.addEventListener('keydown', event => {
        if (event.target instanceof HTMLTextAreaElement && event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
            event.preventDefault();
            form.requestSubmit();
        }
    });
    let isSending = false;
    form.addEventListener('submit', async event => {
        event.preventDefault();
        const values = [...pairs.querySelectorAll('textarea')];
        const typed = [...pairs.querySelectorAll('input')].map((name, i) => [name.value, values[i].value]);
        if (isSending || typed.every(([, value]) => !value)) {
            values[0].focus();
            return;
        }
        isSending = true;
        const words = typed.filter(([name, value]) => name || value).flat();
        const answer = await source.change('add', {stream: stream()}, words.map(word => btoa(utf8(word))).join());
        isSending = false;
        showOutcome(output, answer);
        if (answer.status === 200) {
            values.filter((value, i) => value.value === typed[i][1]).forEach(value => value.value = '');
            onAdded();
        }
    });
}
