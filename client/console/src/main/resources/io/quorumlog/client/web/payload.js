// Payloads: bytes that anybody may have written, turned into text that does nothing.

/** Control characters, and those that turn the direction of writing or can't be seen. */
// eslint-disable-next-line no-control-regex
const UNSEEN = /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;

/** @param {Bytes} entry */
const bytesOf = entry => Uint8Array.from(atob(entry.payload), c => c.charCodeAt(0));

/**
 * The bytes as text, or null where they are none. Of a payload that was cut, the last character may be missing.
 *
 * @param {Uint8Array} bytes
 * @param {boolean} isCut
 */
function textOf(bytes, isCut) {
    try {
        return new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes, {stream: isCut});
    } catch {
        return null;
    }
}

/** @param {string} text */
const visible = text => text.replace(UNSEEN, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** @param {Uint8Array} bytes */
const hex = bytes => Array.from(bytes, b => b.toString(16).padStart(2, '0')).join(' ');

/**
 * Indented as text, never parsed: a number of twenty digits stays as it was written.
 *
 * @param {string} text
 */
function indented(text) {
    let out = '';
    let depth = 0;
    let quoted = false;
    const line = () => `\n${'  '.repeat(Math.min(depth, 40))}`;
    for (let i = 0; i < text.length; i++) {
        const c = text[i];
        if (quoted) {
            out += c === '\\' ? c + (text[++i] ?? '') : c;
            quoted = c !== '"';
        } else if (c === '"') {
            out += c;
            quoted = true;
        } else if ('{['.includes(c)) {
            const isEmpty = /^\s*[}\]]/.exec(text.slice(i + 1, i + 20));
            if (isEmpty) {
                out += c + isEmpty[0].trim();
                i += isEmpty[0].length;
            } else {
                depth++;
                out += c + line();
            }
        } else if ('}]'.includes(c)) {
            depth = Math.max(0, depth - 1);
            out += line() + c;
        } else if (c === ',') {
            out += c + line();
        } else if (c === ':') {
            out += ': ';
        } else if (!/\s/.test(c)) {
            out += c;
        }
    }
    return out;
}

/**
 * What is shown of a payload, a name or a value.
 *
 * @param {Bytes} entry
 * @param {string} format text, json or hex
 */
export function shown(entry, format) {
    const bytes = bytesOf(entry);
    const text = textOf(bytes, entry.bytes > bytes.length);
    if (format === 'hex' || text === null) {
        return hex(bytes);
    }
    return visible(format === 'json' && isJson(text) ? indented(text) : text);
}

/** Whether it is a JSON object or array. Only the check parses it. @param {string} text */
function isJson(text) {
    try {
        return /^\s*[{[]/.test(text) && JSON.parse(text) !== null;
    } catch {
        return false;
    }
}

/**
 * How many bytes are not shown.
 *
 * @param {Bytes} entry
 */
export const cutBytes = entry => entry.bytes - Math.floor(entry.payload.length / 4) * 3 + (/=*$/.exec(entry.payload)?.[0].length ?? 0);

/**
 * A stream's name on one line. One that would be invisible is shown in hexadecimal.
 *
 * @param {Bytes} name
 */
export function shownName(name) {
    const text = shown(name, 'text').replaceAll('\n', '\\u000a');
    return text.trim() ? text : shown(name, 'hex') || '(empty name)';
}
