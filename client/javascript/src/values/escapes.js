// Keys, types and error messages come from users, so no text in the log may forge a line or control a terminal.

'use strict';

/** Control characters, the separators of lines and paragraphs, and the controls of bidirectional text. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
/** @type {Record<string, string>} */
const SHORT_ESCAPES = {'\n': '\\n', '\r': '\\r', '\t': '\\t'};

/** @param {string} control */
const escapeOf = control => SHORT_ESCAPES[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** @param {string} text */
const escaped = text => text.replace(CONTROLS, escapeOf);

exports.escaped = escaped;
