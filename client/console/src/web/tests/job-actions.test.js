import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

// The module imports dom.js, which calls this as it loads.
Object.assign(globalThis, {matchMedia: () => ({})});
const {bulkActions, jobActions, pendingActions} = await load('job-actions.js');

const NAME = {payload: btoa('q'), bytes: 1};
const WORKER = ['read', 'consume', 'trim'];
const MANAGER = [...WORKER, 'manage'];
const PLAIN = {id: '1-0', state: 'retrying', rights: WORKER, pending: {}};
const TRACKED = {...PLAIN, tracked: {key: NAME}};

/** @param {string[]} rights */
const groupWith = rights => ({stream: NAME, name: NAME, rights, policy: {redeliverMs: 1000, deadLetters: NAME}});

/** @param {{verb: string}[]} actions */
const verbs = actions => actions.map(({verb}) => verb).sort();

test('a bulk action needs the rights for all listed jobs', () => {
    const all = ['Dead-letter', 'Delete', 'Retry'];
    for (const jobs of [[PLAIN, TRACKED], [TRACKED, PLAIN]]) {
        assert.deepEqual(verbs(bulkActions(null, groupWith(WORKER), jobs, {})), ['Dead-letter']);
        assert.deepEqual(verbs(bulkActions(null, groupWith(MANAGER), jobs, {})), all);
    }
    assert.deepEqual(verbs(bulkActions(null, groupWith(WORKER), [PLAIN, PLAIN], {})), all);
});

test('an on-dead group offers no deletion, which would remove the dead letter', () => {
    const group = {...groupWith(MANAGER), isOnDead: true, policy: {redeliverMs: 1000}};
    assert.deepEqual(verbs(bulkActions(null, group, [PLAIN], {})), ['Retry']);
    assert.deepEqual(verbs(bulkActions(null, group, [{...PLAIN, state: 'ready'}], {})), []);
});

test('a tracked job is canceled with the right manage, and never acknowledged', () => {
    const job = {...TRACKED, stream: NAME};
    assert.deepEqual(verbs(pendingActions(null, groupWith(WORKER), PLAIN)), ['Acknowledge', 'Claim']);
    assert.deepEqual(verbs(pendingActions(null, groupWith(MANAGER), job)), ['Claim']);
    assert.deepEqual(verbs(jobActions(null, groupWith(WORKER), job)), ['Dead-letter']);
    assert.deepEqual(verbs(jobActions(null, groupWith(MANAGER), job)), ['Cancel job', 'Dead-letter', 'Delete', 'Retry now']);
});
