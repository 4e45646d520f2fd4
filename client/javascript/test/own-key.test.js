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
