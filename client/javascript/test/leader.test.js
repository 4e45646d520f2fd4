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
const DEFAULTS = {state: 'up', cluster: 'x', term: '5', leader: 'a', members: 'abc', index: '0'};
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
            return error.kind === 'unauthenticated' ? 'refused' : error.message;
        }
        return NAMES[this.found.nodeId - 1];
    }
}

for (const [heading, ...steps] of sharedCases('leader.txt')) {
    test(heading, async t => {
        const scenario = new Scenario();
        /** @this {Connection} */
        async function open() {
            const [name] = this.address.split(':');
            this.status = statusOf(name, scenario.nodes[name]);
        }
        t.mock.method(Connection.prototype, 'open', open);
        for (const step of steps) {
            const [question, expected = ''] = step.split(' -> ');
            const actual = await scenario.answer(question.split(' '));
            assert.equal(`${question} -> ${actual}`, `${question} -> ${expected}`);
        }
    });
}
