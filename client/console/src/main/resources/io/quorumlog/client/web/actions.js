// Changes to a stream or a group. Each asks first unless it is harmless, and is never sent twice.

import {$, button, fill, make, put} from './dom.js';
import {here} from './views.js';
import {once, trigger} from './waiting.js';

/**
 * @typedef {object} Action
 * @property {string} verb
 * @property {string} subject
 * @property {string} [label] of its button, if that is not the verb
 * @property {string} [dismissal] the label of the button that closes its dialog, if that is not "Cancel"
 * @property {string} consequence
 * @property {boolean} [isHarmless]
 * @property {string} [input] the label of a text that it needs, which it gets without surrounding spaces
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
    const {stream, group} = here();
    const label = `${action.verb} ${action.subject}`;
    const name = JSON.stringify([stream, group, label]);
    /** @param {string} typed */
    const send = typed => once(name, async () => finish(await action.run(typed), refresh));
    const start = () => action.isHarmless ? send('') : ask(action, send);
    return fill(trigger(name, button(action.label ?? action.verb, start)), {'aria-label': label, 'data-key': `${location.search} ${label}`});
}

/** @type {(action: Action, send: (typed: string) => void) => void} */
function ask({verb, subject, dismissal = 'Cancel', consequence, input, check, preview, prepare}, send) {
    const dialog = $('confirm', HTMLDialogElement);
    const field = $('confirm-input', HTMLInputElement);
    put($('confirm-title'), `${verb} ${subject}?`);
    put($('confirm-text'), consequence);
    put($('confirm-label'), input ?? '');
    put($('confirm-yes'), verb);
    put($('confirm-no'), dismissal);
    field.hidden = field.disabled = !input;
    field.value = '';
    field.setCustomValidity('');
    put($('confirm-preview'), '');
    field.oninput = async () => {
        const typed = field.value.trim();
        const mistake = check?.(typed) ?? '';
        if (preview) {
            put($('confirm-preview'), '');
        }
        field.setCustomValidity(mistake || (preview ? 'Wait until the effect is shown.' : ''));
        if (preview && !mistake) {
            const effect = await preview(typed);
            if (field.value.trim() === typed) {
                put($('confirm-preview'), effect);
                field.setCustomValidity('');
            }
        }
    };
    $('confirm-no').onclick = () => dialog.close();
    dialog.onsubmit = event => {
        event.preventDefault();
        dialog.close();
        send(field.value.trim());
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
        /** @param {string} text */
        const report = text => closed.signal.aborted || put($('confirm-preview'), text);
        if (await prepare(report, closed.signal) && !closed.signal.aborted) {
            confirm.disabled = false;
        }
    }
}
