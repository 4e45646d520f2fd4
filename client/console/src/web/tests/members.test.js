import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {Cluster, roleOf} = await load('cluster.js');
const {memberView} = await load('ring-view.js');
const {lastChange} = await load('changes.js');
const {electionsOf} = await load('elections.js');

/** Node 1 starts alone, adds nodes 2 and 3, hands over to node 2 while node 3 is a learner, and is removed. */
const HISTORY = [
    [1, 'start term=0 last=0@0 blank=no'], [1, 'role=leader term=1 leader=1 reason="votes 1 of 1"'], [1, 'first commit term=1 index=1'],
    [1, 'members index=5 voters=1 learners=2'], [1, 'members index=6 voters=1,2 learners='],
    [1, 'members index=7 voters=1,2 learners=3'], [2, 'members index=7 voters=1,2 learners=3'],
    [2, 'role=candidate term=2 leader=0 reason="pre-votes 1,2 of 2"'], [1, 'vote term=2 for=2'],
    [2, 'role=leader term=2 leader=2 reason="votes 1,2 of 2"'], [3, 'role=follower term=2 leader=2 reason="its first message"'],
    [2, 'first commit term=2 index=8'], [2, 'members index=10 voters=2,3 learners='], [3, 'members index=10 voters=2,3 learners='],
].map(([node, text], i) => ({node, number: i + 1, micros: 1000 * i, text}));

test('learners show their progress, and do not count toward the majority', () => {
    const member = (id, more) => ({id, answers: true, role: 'follower', first: 101, last: 300, lastClient: 300, ...more});
    const learner = member(4, {learner: true, first: 0, last: 150});
    const cluster = new Cluster({members: [member(1, {role: 'leader'}), member(2), {id: 3, answers: false}, learner]});

    assert.deepEqual([cluster.majority, cluster.spare], [2, 0]);
    assert.deepEqual([roleOf(learner), cluster.progress(learner)], ['learner', 25]);
    assert.equal(memberView(cluster, 0).members[3].committed, 0.25);
});

test('an election is replayed with the voters of its time', () => {
    assert.deepEqual(electionsOf(HISTORY, [2, 3]).map(election => election.ids), [[1], [1, 2]]);
});

test('the newest change is dated by the first node that reported it, unless that node had just started', () => {
    const {micros, voters, learners} = lastChange(HISTORY);
    assert.deepEqual([micros, voters, learners], [12_000, [2, 3], []]);

    const restart = ['start term=2 last=10@2 blank=no', 'members index=10 voters=2,3 learners='];
    assert.equal(lastChange(restart.map((text, i) => ({node: 2, number: i + 1, micros: i, text}))), undefined);
});

test('a log that has only streams is not shown as empty', () => {
    const cluster = new Cluster({members: [{id: 1, answers: true, role: 'leader', first: 1, last: 300, commit: 300, lastClient: 0}]});

    assert.equal(memberView(cluster, 0).members[0].detail, '300');
});
