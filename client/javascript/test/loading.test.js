'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const required = require('quorumlog');

test('import and require give the same classes', async () => {
    /** @type {Record<string, unknown>} */
    const imported = await import('quorumlog');
    assert.equal(typeof imported.Jobs, 'function');
    for (const [name, value] of Object.entries(required)) {
        assert.equal(imported[name], value, name);
    }
});
