import assert from 'node:assert/strict';
import {test} from 'node:test';
import {told} from './told.js';

/**
 * An election as three members on one machine tell it: 2 led, and 1 wins.
 *
 * @param {number} late by how many microseconds the clock of node 3 is behind the others'
 */
function election(late) {
    const numbers = new Map();
    return [
        [1, 0, 'start term=6 last=40@6 blank=no'], [2, 0, 'start term=6 last=40@6 blank=no'], [3, 0, 'start term=6 last=40@6 blank=no'],
        [1, 50, 'peer=2 connected=yes'], [1, 50, 'peer=3 connected=yes'], [2, 50, 'peer=1 connected=yes'], [2, 50, 'peer=3 connected=yes'],
        [3, 50, 'peer=1 connected=yes'], [3, 50, 'peer=2 connected=yes'],
        [2, 60, 'role=leader term=7 leader=2 reason="votes 2,3 of 3"'], [1, 70, 'role=follower term=7 leader=2 reason="its first message"'],
        [3, 70, 'role=follower term=7 leader=2 reason="its first message"'], [2, 80, 'first commit term=7 index=41'],
        [1, 9_000_000, 'peer=2 connected=no'],
        [1, 9_000_100, 'role=pre-candidate term=7 leader=0 reason="the leader\'s connection broke"'],
        [1, 9_000_500, 'role=candidate term=8 leader=0 reason="pre-votes 1,3 of 3"'], [1, 9_000_510, 'vote term=8 for=1'],
        [3, 9_004_000, 'peer=2 connected=no'], [3, 9_004_010, 'role=follower term=8 leader=0 reason="a later term"'], [3, 9_004_020, 'vote term=8 for=1'],
        [1, 9_007_000, 'role=leader term=8 leader=1 reason="votes 1,3 of 3"'], [3, 9_007_300, 'role=follower term=8 leader=1 reason="its first message"'],
        [1, 9_011_000, 'first commit term=8 index=81'],
    ].map(([node, micros, text]) => {
        numbers.set(node, (numbers.get(node) ?? 0) + 1);
        return {node, number: numbers.get(node), micros: 1e15 + micros - (node === 3 ? late : 0), text};
    });
}

const newest = events => told(events, [1, 2, 3]).split('\n\n').at(-1);

test('an election begins with what has happened to the leader', () => {
    assert.equal(newest(election(0)), `term 8: node 1 instead of 2 in 11.0 ms
           1 2 3 
        0  f*L f  Node 1 lost its connection to node 2
      100  p*L f  Node 1 is pre-candidate, term 7: the leader's connection broke  [1?3 3+1]
      500  C*L f  Node 1 is candidate, term 8: pre-votes 1,3 of 3
      510  C*L f  Node 1 votes for itself, term 8  [1?3]
     4000  C . f* Node 3 lost its connection to node 2
     4010  C . f* Node 3 is follower, term 8: a later term
     4020  C . f* Node 3 votes for node 1, term 8  [3+1]
     7000  L*. f  Node 1 is leader, term 8: votes 1,3 of 3  [1!3]
     7300  L . f* Node 3 follows node 1, term 8: its first message  [3+1]
    11000  L*. f  Node 1 commits entry 81, the first of term 8
`);
});

test('an answer never comes before its question, whatever the clocks say', () => {
    for (const late of [20_000, 300_000_000, -20_000, -300_000_000]) {
        const steps = newest(election(late)).split('\n').slice(2).map(line => line.slice(11));
        const at = text => steps.findIndex(line => line.includes(text));
        assert.ok(at('Node 1 votes for itself') < at('Node 3 votes for node 1'), `${late}: ${steps.join('\n')}`);
        assert.ok(at('Node 3 votes for node 1') < at('Node 1 is leader'), `${late}: ${steps.join('\n')}`);
        assert.ok(at('Node 1 is leader') < at('Node 3 follows node 1'), `${late}: ${steps.join('\n')}`);
    }
});

test('clocks that differ are named, by what is certain', () => {
    assert.match(newest(election(20_000)), /in \d+\.\d ms, clocks differ by 19 ms\n/);
    assert.doesNotMatch(newest(election(0)), /clocks/);
});
