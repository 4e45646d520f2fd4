// The errors of tracked jobs, and their remedies.

'use strict';

/** @import * as api from '../../api.js' */
const {JobsError, kindOf} = require('../values/errors.js');

const TRACKING_LEVEL = 11;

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
    constructor(action, reason) {
        super(`can't ${action}, because ${REFUSALS[reason]}`);
        this.reason = reason;
    }
}

/** @param {string} queue @param {Error} [cause] */
function notTracked(queue, cause) {
    const remedy = `declare it with the option tracked, or run: queue create ${queue} --tracked`;
    return new JobsError(`the queue '${queue}' is missing or does not track jobs; ${remedy}`, {cause, kind: 'missing'});
}

/** @param {string} queue @param {Error} cause */
function mayNotTrack(queue, cause) {
    const remedy = `grant the right manage on ${queue} and ${queue}:*, or run: queue create ${queue} --tracked`;
    return new JobsError(`${cause.message}; to turn tracking on, ${remedy}`, {cause});
}

/** @param {Error} [cause] */
function oldCluster(cause) {
    const remedy = `upgrade all members to 0.9 or later, and run: level ${TRACKING_LEVEL}`;
    // A new cluster has level 1 until all its members have started.
    const kind = cause?.message.includes('at feature level 1,') ? 'unavailable' : 'other';
    return new JobsError(`tracked jobs need feature level ${TRACKING_LEVEL}; ${remedy}`, {cause, kind});
}

/** @param {Error} error */
const isUnsupported = error => /^(EXECABORT .*)?ERR (unknown command|the cluster is at feature)/.test(error.message);

/**
 * Adds the remedy to a node's error.
 * @param {Error} error
 * @param {string} queue
 * @param {'read' | 'add' | 'manage'} right which a node names only to a user who has rights on single streams
 */
function explained(error, queue, right) {
    // For reading a queue's settings, a node asks for read, which would not let the user submit.
    const namesRight = error.message.includes('the right ') && !error.message.includes("'xinfo'");
    if (kindOf(error) === 'forbidden' && !namesRight) {
        const role = right === 'read' ? 'read' : 'append';
        return new JobsError(`${error.message}; grant the right ${right}=${queue}, or the role ${role}`, {
            cause: error,
        });
    }
    if (kindOf(error) === 'missing') {
        return notTracked(queue, error);
    }
    return isUnsupported(error) ? oldCluster(error) : error;
}

exports.explained = explained;
exports.isRefusal = isRefusal;
exports.isUnsupported = isUnsupported;
exports.JobNotDone = JobNotDone;
exports.JobRefused = JobRefused;
exports.mayNotTrack = mayNotTrack;
exports.notTracked = notTracked;
exports.oldCluster = oldCluster;
exports.REFUSALS = REFUSALS;
exports.TRACKING_LEVEL = TRACKING_LEVEL;
exports.WaitTimeout = WaitTimeout;
