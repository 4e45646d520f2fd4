'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {setImmediate: nextTurn} = require('node:timers/promises');
const {RedisClient} = require('@redis/client');
const {Connection} = require('../src/connection/connection.js');

test('a node is not silent while the replies of a long pipeline arrive', async t => {
    const replies = Array.from({length: 5}, () => Promise.withResolvers());
    const unsent = [...replies];
    t.mock.method(RedisClient.prototype, 'sendCommand', () => unsent.shift()?.promise);
    t.mock.timers.enable({apis: ['setInterval', 'Date']});
    t.mock.method(performance, 'now', () => Date.now());
    const connection = new Connection('127.0.0.1:1', /** @type {any} */ ({}), 150);
    void connection.send(replies.map(() => ['PING']));

    for (const reply of replies.slice(0, -1)) {
        reply.resolve('PONG');
        await nextTurn();
        t.mock.timers.tick(100);
    }
    assert.equal(connection.hasTimedOut, false);
    t.mock.timers.tick(100);
    assert.equal(connection.hasTimedOut, true);
});
