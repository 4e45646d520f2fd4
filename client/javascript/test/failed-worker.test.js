'use strict';

const assert = require('node:assert/strict');
const {execFile} = require('node:child_process');
const {test} = require('node:test');
const {promisify} = require('node:util');

for (const kind of ['script', 'server']) {
    test(`a ${kind} whose started worker fails finishes its job, and exits with status 1`, async () => {
        const program = require.resolve('../test-support/failing-worker.js');
        await assert.rejects(promisify(execFile)(process.execPath, [program, kind], {timeout: 50_000}), {
            code: 1,
            stdout: 'XACK mail workers 1-0\n',
            stderr: /the worker .* has failed: .*NOPERM no right/,
        });
    });
}
