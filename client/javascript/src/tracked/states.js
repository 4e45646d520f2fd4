// The states of a job, and those that each call accepts.

'use strict';

const WAITING = ['scheduled', 'ready', 'retrying'];
const UNFINISHED = [...WAITING, 'running'];
const LISTED = [...UNFINISHED, 'dead'];
const STORED = [...LISTED, 'done', 'canceled'];
const RETRIABLE = ['scheduled', 'retrying', 'dead'];

/** @param {string} state @param {string[]} allowed */
function checkedState(state, allowed) {
    if (!allowed.includes(state)) {
        throw new TypeError(`the state must be one of ${allowed.join(', ')}, not ${JSON.stringify(state)}`);
    }
    return state;
}

/** @param {string | readonly string[]} given @param {string[]} allowed */
function checkedStates(given, allowed) {
    const states = [...new Set([given].flat())];
    if (states.length === 0) {
        throw new TypeError('the array of states is empty; omit it to use the default states');
    }
    return states.map(state => checkedState(state, allowed));
}

exports.checkedState = checkedState;
exports.checkedStates = checkedStates;
exports.LISTED = LISTED;
exports.RETRIABLE = RETRIABLE;
exports.STORED = STORED;
exports.UNFINISHED = UNFINISHED;
exports.WAITING = WAITING;
