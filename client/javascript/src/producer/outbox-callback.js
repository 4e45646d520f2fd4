// Inserts an outbox's rows through the application's callback, which calls the SQL function quorumlog_send.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Row} from './outbox-row.js' */
const {randomUUID} = require('node:crypto');
const {withCauses} = require('../values/reasons.js');

const VERSION = 1;
const MAX_SEARCHED_VALUES = 1000;
const UNDEFINED_FUNCTION = '42883';
const NO_FUNCTION =
    'the database has no function quorumlog_send(text) where the callback looks for it; ' +
    'create it with the SQL that the command "outbox schema --function" prints';
const NO_REPLY =
    "the outbox's callback has returned no result of quorumlog_send; " +
    'it must run the query with its argument, and return the rows, not their number';
const NO_TRANSACTION =
    "the outbox needs a transaction, but the callback's query commits automatically, or its transaction has ended; " +
    "query through the transaction's own object, not the pool, and await the send inside the transaction";

/**
 * Knex and postgres.js are functions too.
 * @param {unknown} candidate
 * @returns {candidate is api.OutboxCallback}
 */
function isCallback(candidate) {
    return typeof candidate === 'function' && !('raw' in candidate) && !('unsafe' in candidate);
}

/** @param {api.OutboxCallback} callback @param {Row} row */
async function insertWithCallback(callback, {queue, json, time, delayMs, key}) {
    const transaction = await call(callback, {}).catch(error => {
        throw withCauses(error).some(isUndefinedFunction) ? new Error(NO_FUNCTION, {cause: error}) : error;
    });
    const reply = await call(callback, {
        transaction,
        queue: queue.toWellFormed(),
        fields: json,
        run_at: time,
        // As a number in JSON, Infinity would become null, which means no delay.
        delay_ms: delayMs?.toString(),
        job_key: key?.toWellFormed(),
        cancel: json === null,
    });
    if (reply !== 'inserted') {
        throw new Error(NO_TRANSACTION);
    }
}

/**
 * Only the function joins the nonce to the prefix, so neither an echo of the request nor a cached result has a reply.
 * @param {api.OutboxCallback} callback
 * @param {object} request
 */
async function call(callback, request) {
    const nonce = randomUUID();
    const result = await callback(JSON.stringify({version: VERSION, nonce, ...request}));
    return findReply(result, `quorumlog:${VERSION}:${nonce}:`);
}

/**
 * Searches breadth first, because the rows are near the top of a result that may also refer to a whole connection.
 * @param {unknown} result
 * @param {string} prefix
 */
function findReply(result, prefix) {
    const values = new Set([result]);
    for (const value of values) {
        if (typeof value === 'string' && value.startsWith(prefix)) {
            return value.slice(prefix.length);
        }
        const room = MAX_SEARCHED_VALUES - values.size;
        membersOf(value, room).forEach(member => values.add(member));
    }
    throw new TypeError(NO_REPLY);
}

/**
 * Calls no getter, which might throw or run a query.
 * @param {unknown} value
 * @param {number} most
 */
function membersOf(value, most) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) {
        return [];
    }
    const names = Object.keys(value).slice(0, most);
    return names.map(name => Object.getOwnPropertyDescriptor(value, name)?.value);
}

/**
 * Prisma 7 has a code of its own, and quotes PostgreSQL's in the message.
 * @param {any} error
 */
function isUndefinedFunction(error) {
    const message = String(error?.message);
    const hasCode = error?.code === UNDEFINED_FUNCTION || message.includes(`\`${UNDEFINED_FUNCTION}\``);
    return hasCode && message.includes('quorumlog_send');
}

exports.insertWithCallback = insertWithCallback;
exports.isCallback = isCallback;
