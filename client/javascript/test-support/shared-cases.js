// Reads the test cases that the libraries of all languages run.

'use strict';

const assert = require('node:assert/strict');
const {readFileSync} = require('node:fs');

/** @param {string} file */
function sharedLines(file) {
    const text = readFileSync(`${__dirname}/../../testing/cases/${file}`, 'utf8');
    const lines = text.split(/\r?\n/).filter(line => line && !line.startsWith('#'));
    assert.notEqual(lines.length, 0);
    return lines;
}

/**
 * Each case has its heading, and then its steps.
 * @param {string} file
 */
function sharedCases(file) {
    const text = sharedLines(file).join('\n');
    return text.split(/\n(?=case )/).map(lines => lines.split('\n'));
}

exports.sharedCases = sharedCases;
exports.sharedLines = sharedLines;
