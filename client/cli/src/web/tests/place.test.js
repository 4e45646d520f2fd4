import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {placeOf} = await load('place.js');

const now = Number(new Date(2026, 11, 19, 4, 12, 0));
const at = (...parts) => ({at: Number(new Date(...parts))});

test('one box takes an index, a time and a text', () => {
    for (const [typed, place] of [
        ['81234', {from: 81234}], [':81,234', {from: 81234}], ['12345678901234567890', {text: '12345678901234567890'}],
        ['4:10', at(2026, 11, 19, 4, 10)], ['04:12:07', at(2026, 11, 18, 4, 12, 7)], ['04:11:07.250', at(2026, 11, 19, 4, 11, 7, 250)],
        ['2026-12-01', at(2026, 11, 1)], ['2026-12-01 13:00', at(2026, 11, 1, 13)],
        ['2026-12-01T13:00:01.500Z', {at: Date.UTC(2026, 11, 1, 13, 0, 1, 500)}],
        ['25:00', {text: '25:00'}], ['2026-13-01', {text: '2026-13-01'}], ['hello', {text: 'hello'}], ['Z', {text: 'Z'}], ['"type":', {text: '"type":'}],
    ]) {
        assert.deepEqual(placeOf(typed, now), place, typed);
    }
});
