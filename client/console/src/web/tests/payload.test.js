import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {cutBytes, shown, shownName} = await load('payload.js');

const entry = (bytes, length = bytes.length) => ({index: 1, term: 1, at: 0, bytes: length, payload: Buffer.from(bytes).toString('base64')});
const text = value => entry(new TextEncoder().encode(value));

test('what turns or hides text is named instead of obeyed', () => {
    assert.equal(shown(text('a\u202eb\u0000c\u200b\ufeff\u001b[31m\u0085'), 'text'), 'a\\u202eb\\u0000c\\u200b\\ufeff\\u001b[31m\\u0085');
    assert.equal(shown(text('grüß\ndich 👋'), 'text'), 'grüß\ndich 👋');
});

test('bytes that are no text are shown in hexadecimal', () => {
    assert.equal(shown(entry([0x0a, 0xff]), 'text'), '0a ff');
    assert.equal(shown(text('hi'), 'hex'), '68 69');
});

test('a payload that was cut within a character is still text', () => {
    const cut = new TextEncoder().encode('grüß').slice(0, 3);
    assert.equal(shown(entry(cut, 900), 'text'), 'gr');
    assert.equal(cutBytes(entry(cut, 900)), 897);
    assert.equal(cutBytes(text('hi')), 0);
    assert.equal(shown(entry(cut), 'text'), '67 72 c3');
});

test('JSON is indented as text, so that its numbers stay as they were written', () => {
    assert.equal(shown(text('{"a":90071992547409931234,"b":[1,{}],"c":"{,\\"x\\":"}'), 'json'),
        '{\n  "a": 90071992547409931234,\n  "b": [\n    1,\n    {}\n  ],\n  "c": "{,\\"x\\":"\n}');
    assert.equal(shown(text('no JSON: a, b'), 'json'), 'no JSON: a, b');
});

test('the name of a stream is always visible, on one line', () => {
    assert.equal(shownName(text('a\nb')), 'a\\u000ab');
    assert.equal(shownName(text('  ')), '20 20');
    assert.equal(shownName(text('')), '(empty name)');
});
