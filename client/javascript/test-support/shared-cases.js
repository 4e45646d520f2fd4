// Reads the test cases that the libraries of all languages run.

'use strict';

const assert = require('node:assert/strict');
const {readFileSync} = require('node:fs');

/** @param {string} file */
function sharedLines(file) {
    const text = readFileSync(`${__dirname}/../../test-cases/${file}`, 'utf8');
    const lines = text.split(/\r?\n/).filter(line => line && !line.startsWith('#'));
    assert.notEqual(lines.length, 0);
    return lines;
}

exports.sharedLines = sharedLines;
