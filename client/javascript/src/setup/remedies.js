// Tells the user what to change if a queue, a user's rights or the cluster do not allow tracked jobs.

'use strict';

const {JobsError, kindOf} = require('../values/errors.js');

const TRACKING_LEVEL = 11;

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
exports.isUnsupported = isUnsupported;
exports.mayNotTrack = mayNotTrack;
exports.notTracked = notTracked;
exports.oldCluster = oldCluster;
exports.TRACKING_LEVEL = TRACKING_LEVEL;
