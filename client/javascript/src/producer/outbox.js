// Sends jobs as part of the application's PostgreSQL transaction.

'use strict';

/** @import * as api from '../../api.js' */
const {isUtf8} = require('node:buffer');
const {millis, refuseExtra, required} = require('../fields.js');

/** @typedef {{time?: string, delayMs?: number, key?: string}} Timing */

const INSERT = `
INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
SELECT $1, $2::jsonb, coalesce($3::timestamptz, clock_timestamp() + $4::bigint * interval '1 millisecond'), $5, $6
WHERE $7`;
const MAX_BYTES = 999_999;
const MAX_KEY_BYTES = 1024;
const NO_TRANSACTION = 'the outbox needs a transaction, but the connection commits automatically; await BEGIN first';
const NO_OPTIONS = 'a job has no options, so use sendIn for a delay, and schedule for a key';

/** @implements {api.Outbox} */
class Outbox {
    #queue;
    #middleware;
    #client;

    /**
     * @param {string} queue
     * @param {import('../middleware.js').MiddlewareChain} middleware
     * @param {api.PostgresClient} client
     */
    constructor(queue, middleware, client) {
        this.#queue = queue;
        this.#middleware = middleware;
        this.#client = client;
    }

    /** @param {api.Fields} fields @param {unknown[]} extra */
    async send(fields, ...extra) {
        await this.#add(fields, {}, extra);
    }

    /** @param {number} delay @param {api.Fields} fields @param {unknown[]} extra */
    async sendIn(delay, fields, ...extra) {
        await this.#add(fields, timingOf(delay), extra);
    }

    /** @param {Date} time @param {api.Fields} fields @param {unknown[]} extra */
    async sendAt(time, fields, ...extra) {
        if (!(time instanceof Date)) {
            throw new TypeError('sendAt needs a Date; for a delay, use sendIn');
        }
        await this.#add(fields, timingOf(time), extra);
    }

    /** @param {string} key @param {Date | number} when @param {api.Fields} fields @param {unknown[]} extra */
    async schedule(key, when, fields, ...extra) {
        await this.#add(fields, {...timingOf(when), key: checkedKey(key)}, extra);
    }

    /** @param {string} key */
    async cancel(key) {
        await this.#insert(null, {key: checkedKey(key)});
    }

    /** @param {api.Fields} fields @param {Timing} timing @param {unknown[]} extra */
    #add(fields, timing, extra) {
        refuseExtra(extra, NO_OPTIONS);
        return this.#middleware.send(this.#queue, fields, encoded => this.#insert(toJson(encoded), timing));
    }

    /** @param {string | null} json @param {Timing} timing */
    async #insert(json, {time, delayMs, key}) {
        checkClient(this.#client);
        const isCancellation = json === null;
        // A ROLLBACK may be ahead in the client's queue. The client converts a parameter when its query's turn comes.
        let isInTransaction = true;
        const condition = {
            toPostgres: () => {
                isInTransaction = this.#client.getTransactionStatus?.() !== 'I';
                return isInTransaction;
            },
        };
        await this.#client.query(INSERT, [this.#queue, json, time, delayMs, key, isCancellation, condition]);
        if (!isInTransaction) {
            throw new Error(NO_TRANSACTION);
        }
    }
}

/** @param {api.PostgresClient} client */
function checkClient(client) {
    // Pools and ORMs also have a method query, but may run it outside the transaction.
    if (typeof client?.escapeLiteral !== 'function') {
        throw new TypeError('the outbox needs a PostgreSQL client of node-postgres, and no pool; use pool.connect()');
    }
    if (client.getTransactionStatus?.() === 'I') {
        throw new Error(NO_TRANSACTION);
    }
}

/** @param {Date | number} when @returns {Timing} */
function timingOf(when) {
    if (when instanceof Date) {
        return {time: new Date(Math.max(0, when.getTime())).toISOString()};
    }
    return {delayMs: millis(when)};
}

/** @param {string} key */
function checkedKey(key) {
    const bytes = Buffer.byteLength(required(key));
    if (bytes > MAX_KEY_BYTES) {
        throw new RangeError(`a key in the outbox must have 1 to 1,024 bytes, but has ${bytes}`);
    }
    return key;
}

/**
 * Returns PostgreSQL's own form, so that the size is the one that the table checks.
 * @param {[string, Buffer][]} fields
 */
function toJson(fields) {
    const members = fields.map(([name, value]) => `${quote(name, Buffer.from(name))}: ${quote(name, value)}`);
    const json = `{${members.join(', ')}}`;
    const bytes = Buffer.byteLength(json);
    if (bytes > MAX_BYTES) {
        throw new RangeError(
            `a job in the outbox must have under a million bytes of JSON, but has ${bytes}; ` +
                'store the data elsewhere, and send its ID',
        );
    }
    return json;
}

/** @param {string} name @param {Buffer} bytes */
function quote(name, bytes) {
    if (!isUtf8(bytes) || bytes.includes(0)) {
        throw new TypeError(
            `the field '${name}' must be UTF-8 without NUL for the outbox; encode binary data as Base64`,
        );
    }
    return JSON.stringify(bytes.toString());
}

exports.Outbox = Outbox;
