// Sends XQUEUE, with which the cluster declares or opens a queue, and reports its reply.

'use strict';

/** @import {Link} from '../connection/link.js' */
/** @import {Log} from '../values/log.js' */
const {JobsError, withoutAbort} = require('../values/errors.js');
const {asMap} = require('../values/fields.js');

/** The settings that the option update changes. */
const UPDATABLE = ['redeliver', 'backoff', 'maxdeliver', 'keeplast'];
/** @type {Record<string, string>} */
const OPTION_NAMES = {
    redeliver: 'timeout',
    maxdeliver: 'attempts',
    keeplast: 'keepDead',
    maxpending: 'maxInFlight',
    orderby: 'orderBy',
};

/** @param {string} stream @param {string} queue */
function missing(stream, queue) {
    const remedy = `declare the queue, or run: queue create ${queue} --scheduled`;
    return new JobsError(`the stream '${stream}' does not exist; ${remedy}`, {kind: 'missing'});
}

/**
 * Returns the group and its policy, and changes nothing.
 * @param {Link} link
 * @param {string} queue
 * @param {string} [group]
 */
async function openQueue(link, queue, group) {
    const command = ['XQUEUE', 'OPEN', queue, ...wordsOf({GROUP: group})];
    return asMap(await explainingErrors(queue, link.call(...command)));
}

/**
 * XQUEUE may change a queue only as the single command of a transaction.
 * @param {Link} link
 * @param {'OPEN' | 'DECLARE' | 'UPDATE'} mode
 * @param {string} queue
 * @param {Record<string, string | number | undefined>} options
 */
async function changeQueue(link, mode, queue, options) {
    const [words] = await explainingErrors(queue, link.transaction([['XQUEUE', mode, queue, ...wordsOf(options)]]));
    const reply = asMap(words);
    for (const row of reply.differences) {
        logDifference(link.settings.log, queue, row.map(String));
    }
    return reply;
}

/** @param {Record<string, string | number | undefined>} options */
function wordsOf(options) {
    return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name, value]));
}

/** @template T @param {string} queue @param {Promise<T>} request */
async function explainingErrors(queue, request) {
    try {
        return await request;
    } catch (error) {
        throw error instanceof JobsError ? explained(queue, error) : error;
    }
}

/** @param {string} queue @param {JobsError} cause */
function explained(queue, cause) {
    const reason = withoutAbort(cause.message);
    if (reason === 'ERR no such key') {
        return missing(queue, queue);
    }
    return reason === cause.message ? cause : new JobsError(reason, {cause});
}

/** @param {Log} log @param {string} queue @param {string[]} row */
function logDifference(log, queue, [verdict, option, stored, declared]) {
    if (verdict === 'kept') {
        const difference = `${option}=${stored}, although it is declared with ${declared}`;
        const remedy = UPDATABLE.includes(option) ? 'queue create, or with the option update' : 'queue create';
        log.warn(`the queue '${queue}' keeps ${difference}; change it with ${remedy}`);
    } else if (option === 'tracked') {
        log.info(`the queue '${queue}' now tracks jobs`);
    } else {
        const change = `${shown(option, declared)} instead of ${shown(option, stored)}`;
        log.info(`the queue '${queue}' now has ${OPTION_NAMES[option] ?? option}=${change}`);
    }
}

/** @param {string} option @param {string} value */
const shown = (option, value) => (['redeliver', 'backoff'].includes(option) && value !== 'off' ? `${value} ms` : value);

exports.changeQueue = changeQueue;
exports.missing = missing;
exports.openQueue = openQueue;
