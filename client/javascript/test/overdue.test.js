// When a connection takes a reply for overdue.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {RedisClient} = require('@redis/client');
const {Connection} = require('../src/connection/connection.js');
const {readSettings} = require('../src/connection/settings.js');

const TICK_MS = 25;

for (const [blockMs, overdueMs] of [
    [0, 250],
    [100, 250],
    [200, 300],
    [1000, 1100],
]) {
    test(`a request that blocks for ${blockMs} ms is overdue after ${overdueMs} ms`, t => {
        let now = 0;
        t.mock.timers.enable({apis: ['setInterval']});
        t.mock.method(performance, 'now', () => now);
        t.mock.method(RedisClient.prototype, 'sendCommand', () => new Promise(() => {}));
        const connection = new Connection('a:1', readSettings({}), 3000);
        const onOverdue = t.mock.method(connection, 'onOverdue');
        connection.blockMs = blockMs;

        void connection.send([['PING']]);
        while (onOverdue.mock.callCount() === 0 && !connection.failure) {
            now += TICK_MS;
            t.mock.timers.tick(TICK_MS);
        }

        assert.equal(now, overdueMs + TICK_MS);
    });
}
