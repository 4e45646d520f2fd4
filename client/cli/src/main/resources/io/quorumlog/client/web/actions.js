// Changes to a stream or a group. Each asks first unless it is harmless, and is never sent twice.

import {$, button, fill, make, put} from './dom.js';

/**
 * @typedef {object} Action
 * @property {string} verb
 * @property {string} subject
 * @property {string} [label] of its button, if that is not the verb
 * @property {string} consequence
 * @property {boolean} [isHarmless]
 * @property {string} [input] the label of a text that it needs
 * @property {(typed: string) => string} [check] what is wrong with that text
 * @property {(typed: string) => Promise<string>} [preview] what that text would do, which is shown before it can be confirmed
 * @property {(report: (text: string) => void, signal: AbortSignal) => Promise<boolean>} [prepare] must succeed before it can be confirmed
 * @property {(typed: string) => Promise<Outcome>} run
 */

/** @typedef {{status: number, text: string}} Outcome */

/** @type {(output: HTMLElement, answer: Outcome) => void} */
export function showOutcome(output, {status, text}) {
    output.className = `answer ${status === 200 ? 'good' : status === 504 ? 'warn' : 'bad'}`;
    output.replaceChildren(...status === 200 ? [make('b', {}, text)] : [make('b', {}, status === 504 ? 'Uncertain:' : 'Failed:'), ` ${text}`]);
}

/** @type {(action: Action, refresh: (isDone: boolean) => void) => HTMLElement} */
export function actionButton(action, refresh) {
    const start = async () => action.isHarmless ? finish(await action.run(''), refresh) : ask(action, refresh);
    return fill(button(action.label ?? action.verb, start),
        {'aria-label': `${action.verb} ${action.subject}`, 'data-key': `${location.search} ${action.verb} ${action.subject}`});
}

/** @type {(action: Action, refresh: (isDone: boolean) => void) => void} */
function ask({verb, subject, consequence, input, check, preview, prepare, run}, refresh) {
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
        finish(await run(field.value), refresh);
    };
    dialog.showModal();
    enableConfirmation(dialog, prepare);
}

/** @type {(outcome: Outcome, refresh: (isDone: boolean) => void) => void} */
function finish(outcome, refresh) {
    refresh(outcome.status === 200); // It may open another view, which clears the outcome.
    showOutcome($('outcome'), outcome);
}

/** @param {HTMLDialogElement} dialog @param {Action['prepare']} prepare */
async function enableConfirmation(dialog, prepare) {
    const confirm = $('confirm-yes', HTMLButtonElement);
    confirm.disabled = !!prepare;
    if (prepare) {
        const closed = new AbortController();
        dialog.addEventListener('close', () => closed.abort(), {once: true});
        if (await prepare(text => put($('confirm-preview'), text), closed.signal) && !closed.signal.aborted) {
            confirm.disabled = false;
        }
    }
}
