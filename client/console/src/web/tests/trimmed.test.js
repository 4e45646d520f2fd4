import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {missing} = await load('format.js');
const {Search} = await load('search.js');

test('the page says which entries are trimmed', () => {
    assert.equal(missing({first: 5, last: 1204}), 'Entries 5 to 1,204 are trimmed.');
    assert.equal(missing({first: 1005, last: 1005}), 'Entry 1,005 is trimmed.');
});

/** @param {object[]} lines */
const answering = (...lines) => ({
    async* search() {
        yield* lines;
    },
});

test('a search that ends where the log is trimmed has not looked at all entries', async () => {
    for (const [after, line, trimmed] of [[0, {end: 'trimmed', next: 100}, 99], [90, {end: 'trimmed', next: 100}, 9], [0, {end: 'all', next: 1}, 0]]) {
        const search = new Search(answering({reached: 150}, line), 'x', after, () => {});
        await search.goOn();
        assert.deepEqual([search.isDone, search.trimmed, search.problem], [true, trimmed, '']);
    }
});
