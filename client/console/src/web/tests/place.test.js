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
        ['25:00', {text: '25:00'}], ['hello', {text: 'hello'}], ['Z', {text: 'Z'}], ['"type":', {text: '"type":'}],
    ]) {
        assert.deepEqual(placeOf(typed, now), place, typed);
    }
});

test('a time can have an offset', () => {
    for (const typed of ['2026-12-01T15:30+02:30', '2026-12-01 15:30:00 +0230', '2026-12-01 08:00:00.000000-05', '2026-12-01 14:00 UTC+1']) {
        assert.deepEqual(placeOf(typed, now), {at: Date.UTC(2026, 11, 1, 13)}, typed);
    }
    assert.deepEqual(placeOf('00:30 GMT+1', Date.UTC(2026, 11, 1, 23, 40)), {at: Date.UTC(2026, 11, 1, 23, 30)});
    assert.deepEqual(placeOf('00:50 GMT+1', Date.UTC(2026, 11, 1, 23, 40)), {at: Date.UTC(2026, 10, 30, 23, 50)});
    for (const typed of ['12:00 ERROR', '12:00 +99', '2026-12-01 ORDER']) {
        assert.deepEqual(placeOf(typed, now), {text: typed});
    }
});

test('the name of every zone is read as the console prints it', () => {
    for (const timeZone of Intl.supportedValuesOf('timeZone')) {
        const names = new Intl.DateTimeFormat('en', {timeZone, timeZoneName: 'short'});
        for (const time of [Date.UTC(2026, 0, 15, 12), Date.UTC(2026, 6, 15, 12)]) {
            const typed = `${new Date(time).toLocaleString('sv', {timeZone})} ${names.formatToParts(time).at(-1).value}`;
            assert.deepEqual(placeOf(typed, now), {at: time}, typed);
        }
    }
});

test('a date that does not exist is refused', () => {
    for (const typed of ['2026-02-30', '2026-02-29 12:00', '2026-04-31T00:00Z', '2026-13-01', '2026-12-01 25:00']) {
        assert.ok('mistake' in placeOf(typed, now), typed);
    }
    assert.deepEqual(placeOf('2028-02-29', now), at(2028, 1, 29));
});
