// Reads the test cases that the libraries of all languages run.

import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';

/** @param {string} file */
export function sharedLines(file) {
    const text = readFileSync(new URL(`../../test-cases/${file}`, import.meta.url), 'utf8');
    const lines = text.split(/\r?\n/).filter(line => line && !line.startsWith('#'));
    assert.notEqual(lines.length, 0);
    return lines;
}
