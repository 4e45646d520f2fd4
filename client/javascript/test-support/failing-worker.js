// A program whose worker fails while a job runs. It prints its reports at its exit.

'use strict';

const {mock} = require('node:test');
const {JobsError} = require('../src/values/errors.js');
const {REPORTS, scripted, until} = require('./scripted-link.js');

const {link, newWorker} = scripted(/** @type {any} */ ({mock, after() {}}));

if (process.argv[2] === 'server') {
    setInterval(() => {}, 1000);
}
process.on('exit', () => console.log(`${link.requests(REPORTS)}`));

link.deliver('1-0');
const worker = newWorker({concurrency: 2, gracePeriod: 60_000});
void worker.start(async () => {
    link.always('XREADGROUP .*BLOCK', new JobsError('NOPERM no right'));
    await until(() => worker.state === 'failed');
});
