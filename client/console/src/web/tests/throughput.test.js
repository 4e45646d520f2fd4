import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {Throughput} = await load('throughput.js');

/** Each reading is [seconds, since, added, finished, failed]. */
function runsOf(...readings) {
    const throughput = new Throughput();
    readings.forEach(([seconds, since, added, finished, failed]) => throughput.add({at: seconds * 1000, since, added, finished, failed}));
    return throughput.runs.map(run => run.map(({at, added, finished, failed}) => [at / 1000, added, finished, failed]));
}

test('a rate is the difference between two readings that are not too close', () => {
    assert.deepEqual(runsOf([1, 7, 500, 0, 0]), []);
    assert.deepEqual(runsOf([1, 7, 500, 0, 0], [3, 7, 520, 10, 2], [3.1, 7, 529, 10, 2], [5, 7, 530, 10, 2]), [[[3, 10, 5, 1], [5, 5, 0, 0]]]);
});

test('a failover, a hidden page and a lowered counter break the line', () => {
    for (const [at, since, added] of [[5, 8, 30], [60, 7, 30], [5, 7, 3]]) {
        assert.deepEqual(runsOf([1, 7, 0, 0, 0], [3, 7, 20, 20, 0], [at, since, added, 0, 0], [at + 2, since, added + 2, 4, 0]),
            [[[3, 10, 10, 0]], [[at + 2, 1, 2, 0]]]);
    }
});

test('only the last quarter of an hour is kept', () => {
    assert.deepEqual(runsOf([1, 7, 0, 0, 0], [3, 7, 2, 0, 0], [901, 7, 2, 0, 0], [903, 7, 2, 0, 0]), [[[903, 0, 0, 0]]]);
});
