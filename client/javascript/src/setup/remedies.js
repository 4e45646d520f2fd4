// Tells the user what to change if a queue or a user's rights do not allow tracked jobs.

'use strict';

const {JobsError, kindOf} = require('../values/errors.js');

/** @param {string} queue @param {Error} [cause] */
function notTracked(queue, cause) {
    const remedy = `declare it with the option tracked, or run: queue create ${queue} --tracked`;
    return new JobsError(`the queue '${queue}' is missing or does not track jobs; ${remedy}`, {cause, kind: 'missing'});
}

/**
 * Adds the remedy to a node's error.
 * @param {Error} error
 * @param {string} queue
 * @param {'read' | 'add' | 'manage'} right which a node names only to a user who has rights on single streams
 */
function explained(error, queue, right) {
    // For reading a queue's settings or its group, a node asks for read, which would not let the user submit or pause.
    const isOfLookup = /'(xinfo|xqueue)'.* the right read=/.test(error.message);
    const namesRight = error.message.includes('the right ') && !isOfLookup;
    if (kindOf(error) === 'forbidden' && !namesRight) {
        const role = right === 'read' ? 'read' : 'append';
        return new JobsError(`${error.message}; grant the right ${right}=${queue}, or the role ${role}`, {
            cause: error,
        });
    }
    return kindOf(error) === 'missing' ? notTracked(queue, error) : error;
}

exports.explained = explained;
exports.notTracked = notTracked;
