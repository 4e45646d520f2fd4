// The errors of calls about one tracked job.

'use strict';

/** @import * as api from '../../api.js' */
const {JobsError} = require('../values/errors.js');

/** @type {Record<api.RefusalReason, string>} */
const REFUSALS = {
    running: "a worker has it; wait for it, or stop it with cancel(['scheduled', 'ready', 'retrying', 'running'])",
    taken: 'an unfinished job has its key; wait for that job, or cancel it',
    ordered: 'it runs in an ordered queue, where the next job would overlap it; wait until it has ended',
    shared: "that would affect the queue's other consumer groups; use the CLI's queue commands",
    recurring: 'it is a recurring job; use queue.cancel(key) to end it',
    untracked: 'its key belongs to a job of schedule or repeat; use queue.scheduled and queue.cancel(key)',
};

/** @param {string} verdict @returns {verdict is api.RefusalReason} */
const isRefusal = verdict => Object.hasOwn(REFUSALS, verdict);

class JobNotDone extends JobsError {
    name = 'JobNotDone';

    /** @param {api.JobStatus} status */
    constructor(status) {
        const detail = status.state === 'unknown' ? 'it may or may not have run' : status.error;
        super(`${status.handle} is not done, but ${status.state}${detail ? `: ${detail}` : ''}`);
        this.status = status;
    }
}

class WaitTimeout extends JobsError {
    name = 'WaitTimeout';

    /** @param {api.JobHandle} handle @param {api.JobStatus} [status] @param {string} [problem] */
    constructor(handle, status, problem) {
        const seen = status ? `it was last seen as ${status.state}` : 'no poll was answered';
        const kind = status ? 'other' : 'unavailable';
        super(`the wait for ${handle} has timed out, and ${seen}${problem ? `; ${problem}` : ''}`, {kind});
        this.status = status;
    }
}

class JobRefused extends JobsError {
    name = 'JobRefused';

    /** @param {string} action @param {api.RefusalReason} reason */
    constructor(action, reason, explanation = REFUSALS[reason]) {
        super(`can't ${action}, because ${explanation}`);
        this.reason = reason;
    }
}

exports.isRefusal = isRefusal;
exports.JobNotDone = JobNotDone;
exports.JobRefused = JobRefused;
exports.REFUSALS = REFUSALS;
exports.WaitTimeout = WaitTimeout;
