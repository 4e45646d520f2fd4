// The few words in which the page speaks to the document. Whatever is shown passes as text, never as markup.

/** Whether the reader has asked for less motion. */
export const still = matchMedia('(prefers-reduced-motion: reduce)');

/**
 * The element with an id, which index.html has.
 *
 * @template {Element} [T=HTMLElement]
 * @param {string} id
 * @param {new () => T} [type]
 * @returns {T}
 */
export function $(id, type) {
    const found = document.getElementById(id);
    if (!(found instanceof (type ?? HTMLElement))) {
        throw new Error(`no such element: ${id}`);
    }
    return /** @type {T} */ (/** @type {unknown} */ (found));
}

/**
 * Writes a text only when it has changed, so that nothing moves, and no selection is lost, for nothing.
 *
 * @param {Element} node
 * @param {string} text
 */
export function put(node, text) {
    if (node.textContent !== text) {
        node.textContent = text;
    }
}

/**
 * Makes these the children, and touches none that stays where it is: it may have the focus, or be under the pointer.
 *
 * @param {Element} parent
 * @param {Element[]} children
 */
export function arrange(parent, children) {
    const wanted = new Set(children);
    [...parent.children].filter(child => !wanted.has(child)).forEach(child => child.remove());
    children.forEach((child, i) => {
        if (parent.children[i] !== child) {
            parent.insertBefore(child, parent.children[i] ?? null);
        }
    });
}

/**
 * Changes a group of buttons. If that hides or removes the one that has the focus, the focus stays in the group and does not
 * fall back to the top of the page. It does not move to another button, which a second key press would trigger by mistake.
 *
 * @param {HTMLElement} group
 * @param {() => void} change
 * @param {HTMLElement} [fallback]
 */
export function keepFocus(group, change, fallback = group) {
    const focused = document.activeElement;
    const wasInside = group.contains(focused);
    change();
    if (wasInside && focused instanceof HTMLElement && (focused.hidden || !focused.isConnected)) {
        if (fallback.tabIndex < 0) {
            fallback.tabIndex = -1;
        }
        fallback.focus({preventScroll: true});
    }
}

/** @typedef {Record<string, string | number | boolean>} Attributes */

/**
 * An HTML element.
 *
 * @template {keyof HTMLElementTagNameMap} N
 * @param {N} name
 * @param {Attributes} [attributes]
 * @param {...(Node | string)} children
 * @returns {HTMLElementTagNameMap[N]}
 */
export function make(name, attributes = {}, ...children) {
    return fill(document.createElement(name), attributes, children);
}

/**
 * An SVG element.
 *
 * @template {keyof SVGElementTagNameMap} N
 * @param {N} name
 * @param {Attributes} [attributes]
 * @param {...(Node | string)} children
 * @returns {SVGElementTagNameMap[N]}
 */
export function draw(name, attributes = {}, ...children) {
    return fill(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children);
}

/**
 * @template {Element} T
 * @param {T} node
 * @param {Attributes} attributes
 * @param {(Node | string)[]} [children]
 * @returns {T}
 */
export function fill(node, attributes, children = []) {
    for (const [key, value] of Object.entries(attributes)) {
        node.setAttribute(key, String(value));
    }
    node.append(...children);
    return node;
}

/**
 * @param {string} label
 * @param {() => void} action
 * @param {string} [look]
 */
export function button(label, action, look = '') {
    const node = make('button', {type: 'button', class: look}, label);
    node.addEventListener('click', action);
    return node;
}

/**
 * Makes a parent's children look like these, and keeps the focus, the selection and what was expanded. Elements are matched
 * by their `data-key`, and otherwise by position. One with a listener needs a key that names all that the listener uses.
 *
 * @param {Node} parent
 * @param {Node[]} wanted
 */
export function update(parent, wanted) {
    /** @type {(node: Node, i: number) => string} */
    const keyOf = (node, i) => `${node.nodeName} ${(node instanceof Element && node.getAttribute('data-key')) || i}`;
    const old = new Map([...parent.childNodes].map((node, i) => [keyOf(node, i), node]));
    const nodes = wanted.map((node, i) => old.get(keyOf(node, i)) ?? node);
    [...parent.childNodes].filter(node => !nodes.includes(node)).forEach(node => node.remove());
    nodes.forEach((node, i) => {
        const model = wanted[i];
        if (node !== model && node instanceof Element && model instanceof Element) {
            node.getAttributeNames().filter(name => name !== 'open' && !model.hasAttribute(name)).forEach(name => node.removeAttribute(name));
            [...model.attributes].forEach(({name, value}) => node.setAttribute(name, value));
            update(node, [...model.childNodes]);
        } else if (node.nodeValue !== model.nodeValue) {
            node.nodeValue = model.nodeValue;
        }
        if (parent.childNodes[i] !== node) {
            parent.insertBefore(node, parent.childNodes[i] ?? null);
        }
    });
}
