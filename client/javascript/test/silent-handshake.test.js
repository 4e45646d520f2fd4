// A search leaves a node that is silent in its handshake as soon as another node leads.

'use strict';

const assert = require('node:assert/strict');
const {once} = require('node:events');
const {createServer} = require('node:net');
const {test} = require('node:test');
const {Cluster} = require('../src/connection/cluster.js');
const {HandshakeTimes} = require('../src/connection/handshake-times.js');
const {LeaderFinder} = require('../src/connection/leader-finder.js');
const {readSettings} = require('../src/connection/settings.js');
const {parseStatus} = require('../src/connection/status.js');

/** @param {number} nodeId @param {number} leaderId */
function statusText(nodeId, leaderId) {
    const role = nodeId === leaderId ? 'leader' : 'follower';
    return `node_id:${nodeId}\r\ncluster_id:x\r\nterm:${leaderId}\r\nrole:${role}\r\nleader_id:${leaderId}`;
}

/**
 * Returns the address of a node that answers each request with this text, unless that is empty.
 * @param {import('node:test').TestContext} t
 * @param {() => string} answer
 */
async function listen(t, answer) {
    const server = createServer(socket => {
        t.after(() => socket.destroy());
        socket.on('error', () => {});
        socket.on('data', () => {
            const text = answer();
            socket.write(text && `$${text.length}\r\n${text}\r\n`);
        });
    });
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
}

test('a first handshake ends when another node leads', async t => {
    const leaderIds = [1];
    const silent = await listen(t, () => '');
    const other = await listen(t, () => statusText(2, leaderIds.shift() ?? 2));
    const finder = new LeaderFinder(readSettings({servers: [silent, other]}));
    t.mock.method(HandshakeTimes.prototype, 'of', () => 20_000);
    const onTimeout = t.mock.method(HandshakeTimes.prototype, 'onTimeout');
    const onNoAnswer = t.mock.method(finder.cluster, 'onNoAnswer');

    const found = await finder.find(() => false);
    found.close();

    assert.equal(found.address, other);
    assert.equal(onTimeout.mock.callCount(), 0);
    assert.ok(!onNoAnswer.mock.calls.some(call => call.arguments[0] === silent));
});

test('only a new answer of another leader ends it', () => {
    const cluster = new Cluster(['a:1', 'b:1'], console);
    /** @param {string} node @param {number} nodeId @param {number} leaderId */
    function leavesAfter(node, nodeId, leaderId) {
        const startedAt = performance.now();
        cluster.learn(node, parseStatus(statusText(nodeId, leaderId)));
        return cluster.hasLeaderElsewhere('a:1', startedAt);
    }

    assert.equal(leavesAfter('a:1', 1, 1), false);
    assert.equal(leavesAfter('b:1', 1, 1), false, 'a tunnel to the same node');
    assert.equal(leavesAfter('b:1', 2, 3), false, 'the named leader may be out of reach');
    assert.equal(leavesAfter('b:1', 2, 2), true);
    assert.equal(cluster.hasLeaderElsewhere('a:1', performance.now() + 1), false);
});
