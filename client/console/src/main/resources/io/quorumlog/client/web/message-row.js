// A message: one line, which opens to all its fields.

import {make} from './dom.js';
import {dateAndTime, whole} from './format.js';
import {cutBytes, shown} from './payload.js';

const PREVIEW_LENGTH = 300;

/** Other IDs are counters. @param {string} id */
function time(id) {
    const at = /^\d{13}-/.test(id) && new Date(parseInt(id, 10));
    return at ? make('time', {datetime: at.toISOString()}, dateAndTime(Number(at))) : make('span');
}

/** @param {Bytes} bytes */
export function formatted(bytes) {
    const json = shown(bytes, 'json');
    const raw = shown(bytes, 'text');
    return [make('span', {class: 'value'}, json), cutBytes(bytes) ? make('i', {}, ` and ${whole.format(cutBytes(bytes))} more bytes`) : '',
        json === raw ? '' : make('details', {class: 'raw'}, make('summary', {}, 'Raw value'), make('span', {}, raw))];
}

/** @param {Bytes[]} fields */
export const preview = fields => fields.flatMap((word, i) => [make('bdi', {class: i % 2 ? '' : 'more'}, shown(word, 'text').slice(0, PREVIEW_LENGTH)), ' ']);

/** @param {Message} message */
export const fieldList = ({fields, moreFields}) => [
    make('dl', {}, ...fields.map((word, i) => make(i % 2 ? 'dd' : 'dt', {}, ...formatted(word)))),
    moreFields ? `and ${whole.format(moreFields)} more fields` : '',
];

/**
 * @param {Message} message
 * @param {(Node | string)[]} below
 * @param {Node | string} [inside] what only the opened message shows
 */
export function messageRow(message, below, inside = '') {
    const {id, fields} = message;
    return make('li', {class: 'stream-message', 'data-key': id},
        make('details', {},
            make('summary', {}, make('span', {class: 'message-id'}, id), time(id), make('span', {class: 'payload'}, ...preview(fields))),
            ...fieldList(message), inside),
        below.length ? make('p', {class: 'delivery'}, ...below) : '');
}
