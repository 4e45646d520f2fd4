// Tells a call from which job's handler it comes.

'use strict';

/** @import * as api from '../../api.js' */
const {AsyncLocalStorage} = require('node:async_hooks');
const {contextOf} = require('./job.js');

/** @type {AsyncLocalStorage<api.Job>} */
const storage = new AsyncLocalStorage();

/** @param {api.Handler} handler @param {api.Job} job */
const callHandler = (handler, job) => storage.run(job, handler, job);

/** Returns nothing in a callback that an ended handler has left behind. */
function runningJob() {
    const job = storage.getStore();
    return job && !contextOf(job)?.hasEnded ? job : undefined;
}

exports.callHandler = callHandler;
exports.runningJob = runningJob;
