'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {asJson, Job, Jobs} = require('../src/index.js');

test('values are converted', async () => {
    const job = Job.of({text: 'é', raw: Uint8Array.of(255), number: 2, big: 2n ** 64n, flag: true}, 3);
    assert.deepEqual(['text', 'number', 'big', 'flag'].map(name => job.text(name)), ['é', '2', '18446744073709551616', 'true']);
    assert.deepEqual([...job.fields.raw], [255]);
    assert.equal(await job.attempt(), 3);
    assert.throws(() => job.text('missing'), /missing/);
    assert.deepEqual(Job.of(asJson({to: ['é', null]})).json(), {to: ['é', null]});
});

test('other values and reserved fields are refused', () => {
    for (const fields of ['{"to": null}', '{"to": [1]}', '{"job-at": "0"}', '{"job-key": "k"}']) {
        assert.throws(() => Job.of(JSON.parse(fields)), /\b(to|job-at|job-key)\b/);
    }
});

test('wrong servers are refused without showing a password', async () => {
    await new Jobs({servers: 'redis://a:1/0, redis://b, [::1]:2'}).close();
    for (const servers of ['a', 'a:65536', 'redis://a/1', 'redis://u:secret@a', 'redis://a,rediss://b']) {
        assert.throws(() => new Jobs({servers}), /^(?!.*secret).*server/);
    }
});
