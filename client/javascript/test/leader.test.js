// Runs leader.txt, whose header explains the steps.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Connection} = require('../src/connection/connection.js');
const {LeaderFinder} = require('../src/connection/leader-finder.js');
const {readSettings} = require('../src/connection/settings.js');
const {parseStatus} = require('../src/connection/status.js');
const {JobsError} = require('../src/values/errors.js');
const {sharedCases} = require('../test-support/shared-cases.js');

const NAMES = ['a', 'b', 'c', 'd'];
const DEFAULTS = {state: 'up', cluster: 'x', term: '5', leader: 'a', members: 'abc', index: '0', delay: '0'};
const logger = {info() {}, warn() {}, error() {}};

/** @param {string} name */
const idOf = name => NAMES.indexOf(name) + 1;

/** @param {string} name @param {typeof DEFAULTS} node */
function statusOf(name, {state, cluster, term, leader, members, index}) {
    if (state === 'down') {
        throw new Error('ECONNREFUSED');
    }
    if (state === 'refusing') {
        throw new JobsError('WRONGPASS invalid username-password pair');
    }
    const lines = [
        `node_id:${idOf(name)}`,
        `cluster_id:${cluster}`,
        `term:${term}`,
        `role:${leader === name ? 'leader' : 'follower'}`,
        `membership_index:${index}`,
        ...(leader ? [`leader_id:${idOf(leader)}`, `leader_address:${leader}:1`] : []),
        ...[...members].map(member => `member_${idOf(member)}:client=${member}:1`),
    ];
    return parseStatus(lines.join('\r\n'));
}

class Scenario {
    nodes = Object.fromEntries(NAMES.map(name => [name, {...DEFAULTS}]));
    settings = readSettings({logger});
    finder = new LeaderFinder(this.settings);
    found = parseStatus('');
    now = 0;

    /** @param {import('node:test').TestContext} t */
    constructor(t) {
        const scenario = this;
        /** @this {Connection} */
        async function open() {
            scenario.open(this);
        }
        t.mock.method(Connection.prototype, 'open', open);
        t.mock.method(performance, 'now', () => this.now);
    }

    /** @param {Connection} connection */
    open(connection) {
        const [name] = connection.address.split(':');
        const delayMs = Number(this.nodes[name].delay);
        this.now += Math.min(delayMs, connection.patienceMs);
        if (delayMs > connection.patienceMs) {
            connection.close('does not answer');
            throw connection.failure;
        }
        connection.status = statusOf(name, this.nodes[name]);
    }

    /**
     * Returns how many milliseconds the steps have taken on the scenario's clock.
     * @param {string[]} steps
     */
    async run(...steps) {
        const start = this.now;
        for (const step of steps) {
            const [question, expected = ''] = step.split(' -> ');
            const actual = await this.answer(question.split(' '));
            assert.equal(`${question} -> ${actual}`, `${question} -> ${expected}`);
        }
        return this.now - start;
    }

    /** @param {string[]} words */
    async answer([step, names, ...values]) {
        switch (step) {
            case 'given':
                this.finder = new LeaderFinder({...this.settings, servers: [...names].map(name => `${name}:1`)});
                return '';
            case 'set':
                for (const name of names) {
                    Object.assign(this.nodes[name], Object.fromEntries(values.map(value => value.split('='))));
                }
                return '';
            case 'find':
                return this.find();
            case 'retry':
                return this.find().then(found => (found === 'none' ? this.find() : found));
            case 'ask':
                return this.finder.open(new Connection(`${names}:1`, this.settings, 1)).then(
                    () => 'accepted',
                    () => 'rejected',
                );
            case 'deposed':
                return this.finder.cluster.isDeposed(this.found) ? 'yes' : 'no';
            case 'others':
                return this.finder.cluster.othersThan(this.found.nodeId).sort().join('').replaceAll(':1', '');
            default:
                throw new Error(`unknown step ${step}`);
        }
    }

    async find() {
        try {
            this.found = (await this.finder.find(() => false)).status;
        } catch (error) {
            return error.kind === 'unauthenticated' ? 'refused' : 'none';
        }
        return NAMES[this.found.nodeId - 1];
    }
}

for (const [heading, ...steps] of sharedCases('leader.txt')) {
    test(heading, async t => {
        await new Scenario(t).run(...steps);
    });
}

test('the time for a handshake doubles up to a limit, until the node is fast again', async t => {
    const scenario = new Scenario(t);
    await scenario.run('given b', 'set a delay=99000');
    for (const expected of [1000, 2000, 4000, 8000, 8000]) {
        assert.equal(await scenario.run('find -> none'), expected);
    }
    assert.equal(await scenario.run('set a delay=0', 'find -> a', 'set a delay=99000', 'find -> none'), 1000);
});

test('a silent node gets no more time while the others do not name it', async t => {
    const scenario = new Scenario(t);
    await scenario.run('given abc', 'set a delay=99000', 'retry -> none');
    assert.equal(await scenario.run('set bc leader=', 'find -> none'), 1000);
    assert.equal(await scenario.run('set b leader=c', 'find -> none'), 1000);
    assert.equal(await scenario.run('set c leader=c', 'find -> c'), 0);
});

test('a slow leader is used at an address that no member advertises', async t => {
    await new Scenario(t).run('given bd', 'set a state=down', 'set d leader=d delay=1100', 'retry -> d');
});

test('after a third of the timeout, a search gives no node more time', async t => {
    const scenario = new Scenario(t);
    await scenario.run('given abc', 'set abc delay=99000', 'retry -> none', 'find -> none');
    assert.equal(await scenario.run('find -> none'), 8000 + 2000 + 1000);
});
