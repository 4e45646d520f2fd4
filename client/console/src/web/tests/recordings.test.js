// Elections of real nodes: recordings/NAME.json has what EVENTS of all members said, NAME.txt how the page tells it.
// After a change on purpose: REWRITE=yes npm test, and read what git diff shows.

import assert from 'node:assert/strict';
import {readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {test} from 'node:test';
import {load} from './page.js';
import {told} from './told.js';

const {electionsOf} = await load('elections.js');

const place = new URL('recordings/', import.meta.url);
const names = readdirSync(place).filter(name => name.endsWith('.json')).map(name => name.replace('.json', ''));

assert.ok(names.length > 0);
for (const name of names) {
    test(`${name} is told as it was`, () => {
        const events = JSON.parse(readFileSync(new URL(`${name}.json`, place), 'utf8'));
        const text = told(events, [...new Set(events.map(event => event.node))].sort());
        const file = new URL(`${name}.txt`, place);
        if (process.env.REWRITE) {
            writeFileSync(file, text);
        }
        assert.equal(text, readFileSync(file, 'utf8'));
    });
}

test('a leader counts as failed unless it has handed over, or has been back since', () => {
    const failed = names.filter(name => {
        const events = JSON.parse(readFileSync(new URL(`${name}.json`, place), 'utf8'));
        return electionsOf(events, [...new Set(events.map(event => event.node))]).at(-1)?.failedLeader;
    });
    assert.deepEqual(failed, ['five-leader-and-next-killed', 'five-leader-killed']);
});
