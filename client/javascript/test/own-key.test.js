'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {FIELDS, scripted, trackedMessage, until} = require('../test-support/scripted-link.js');

test("a handler's own key for later names the running job", async t => {
    const {link, mail, newWorker, outcomes} = scripted(t);
    link.always('XJOBADD', [1, '2']);
    link.once('XREADGROUP .*BLOCK', [['mail', [trackedMessage(1, [])]]]);
    const worker = await newWorker({}).start(() => mail.submit(FIELDS, {key: 'k', delay: 5000}));
    await until(() => outcomes.length === 1);
    await worker.close();
    assert.match(link.requests('XJOBADD').join(), /^XJOBADD mail k AFTER 1 AT/);
});

test("a canceled handler's own key for later is no reason for a warning", async t => {
    const {link, logged, mail, newWorker, outcomes} = scripted(t);
    const warnings = () => logged.filter(line => line.includes('its own key')).length;
    /** @type {number[]} */
    const counts = [];
    link.always('XJOBADD', [0, '1']);
    link.once('XREADGROUP .*BLOCK', [['mail', [trackedMessage(1, [])]]]);
    const worker = await newWorker({}).start(async () => {
        await mail.submit(FIELDS, {key: 'k', delay: 5000});
        await mail.submit(FIELDS, {key: 'k', delay: 0});
        await mail.submit(FIELDS, {key: 'k', delay: 5000, until: 'ended'});
        counts.push(warnings());
        await mail.submit(FIELDS, {key: 'k'});
        counts.push(warnings());
    });
    await until(() => outcomes.length === 1);
    await worker.close();
    assert.deepEqual(counts, [0, 1]);
});
