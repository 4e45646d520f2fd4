// The rule for every form and action: from its request until the reply, its buttons do nothing, and show that they wait.

/** The names of the actions that wait for their reply. @type {Set<string>} */
const waiting = new Set();

/** The attribute `disabled` would take the focus from the button. @param {Element} button */
function mark(button) {
    button.ariaDisabled = button.ariaBusy = waiting.has(button.getAttribute('data-action') ?? '') ? 'true' : null;
}

/**
 * Makes a button belong to an action. The name outlives the button, which a view may replace while the action waits.
 *
 * @template {HTMLElement} T
 * @param {string} name
 * @param {T} button
 */
export function trigger(name, button) {
    button.dataset.action = name;
    mark(button);
    button.addEventListener('click', event => {
        // After a fast reply, the second click of a double click would meet a free button, or the one that has taken its place.
        if (event.detail > 1 || waiting.has(name)) {
            event.preventDefault();
            event.stopImmediatePropagation();
        }
    }, {capture: true});
    return button;
}

/**
 * Runs an action, unless it still waits for a reply.
 *
 * @param {string} name
 * @param {() => Promise<void>} send
 */
export async function once(name, send) {
    if (waiting.has(name)) {
        return;
    }
    waiting.add(name);
    document.querySelectorAll('[data-action]').forEach(mark);
    try {
        await send();
    } finally {
        waiting.delete(name);
        document.querySelectorAll('[data-action]').forEach(mark);
    }
}
