// Changes to a stream or a group. Each asks first, and is never sent twice.

import {$, button, fill, make, put} from './dom.js';

/**
 * @typedef {object} Action
 * @property {string} verb
 * @property {string} subject
 * @property {string} [label] of its button, if that is not the verb
 * @property {string} consequence
 * @property {string} [input] the label of a text that it needs
 * @property {(typed: string) => string} [check] what is wrong with that text
 * @property {(typed: string) => Promise<string>} [preview] what that text would do, which is shown before it can be confirmed
 * @property {(typed: string) => Promise<import('./source.js').Answer>} run
 */

/** @type {(output: HTMLElement, answer: import('./source.js').Answer) => void} */
export function showOutcome(output, {status, text}) {
    output.className = `answer ${status === 200 ? 'good' : status === 504 ? 'warn' : 'bad'}`;
    output.replaceChildren(...status === 200 ? [make('b', {}, text)] : [make('b', {}, status === 504 ? 'Uncertain:' : 'Failed:'), ` ${text}`]);
}

/** @type {(action: Action, refresh: (isDone: boolean) => void) => HTMLElement} */
export function actionButton(action, refresh) {
    return fill(button(action.label ?? action.verb, () => ask(action, refresh)),
        {'aria-label': `${action.verb} ${action.subject}`, 'data-key': `${location.search} ${action.verb} ${action.subject}`});
}

/** @type {(action: Action, refresh: (isDone: boolean) => void) => void} */
function ask({verb, subject, consequence, input, check, preview, run}, refresh) {
    const dialog = $('confirm', HTMLDialogElement);
    const field = $('confirm-input', HTMLInputElement);
    put($('confirm-title'), `${verb} ${subject}?`);
    put($('confirm-text'), consequence);
    put($('confirm-label'), input ?? '');
    put($('confirm-yes'), verb);
    field.hidden = field.disabled = !input;
    field.value = '';
    field.setCustomValidity('');
    put($('confirm-preview'), '');
    field.oninput = async () => {
        const typed = field.value;
        const mistake = check?.(typed) ?? '';
        put($('confirm-preview'), '');
        field.setCustomValidity(mistake || (preview ? 'Wait until the effect is shown.' : ''));
        if (preview && !mistake) {
            const effect = await preview(typed);
            if (field.value === typed) {
                put($('confirm-preview'), effect);
                field.setCustomValidity('');
            }
        }
    };
    $('confirm-no').onclick = () => dialog.close();
    dialog.onsubmit = async event => {
        event.preventDefault();
        dialog.close();
        const answer = await run(field.value);
        refresh(answer.status === 200); // It may open another view, which clears the outcome.
        showOutcome($('outcome'), answer);
    };
    dialog.showModal();
}
