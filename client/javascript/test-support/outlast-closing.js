// A program whose handler outlasts the closing of its client. It prints the outcome, and must exit by itself.

'use strict';

const {mock} = require('node:test');
const {setTimeout: sleep} = require('node:timers/promises');
const {ignoreCancellation, scripted} = require('./scripted-link.js');

const isAnswered = process.argv[2] === 'answered';
const {link, jobs, newWorker} = scripted(/** @type {any} */ ({mock, after() {}}));

// Like a reply on the worker's own sockets, this one does not keep the process alive.
link.always('XACK', () => (isAnswered ? sleep(50, 1, {ref: false}) : new Promise(() => {})));
link.deliver('1-0');
const worker = newWorker({onResult: result => console.log(result.outcome)});
void worker.start(async job => {
    await ignoreCancellation(job);
    console.log('canceled');
    await new Promise(resolve => process.once('beforeExit', resolve));
});
void link.waitFor('XCLAIM').then(() => jobs.close());
