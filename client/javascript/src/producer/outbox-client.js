// Inserts an outbox's rows with a client of node-postgres, which needs no SQL function.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Row} from './outbox-row.js' */

const MARK_TRANSACTION = "SELECT set_config('quorumlog.outbox', 'on', true)";
const NO_MARK = 'quorumlog: no transaction';
// Without the mark, the cast fails. A row count would not do, because a wrapper or a mock may not report the real one.
const REQUIRE_MARK = `coalesce(nullif(current_setting('quorumlog.outbox', true), ''), '${NO_MARK}')::boolean`;
const MAX_SCHEMA_BYTES = 63;
const NO_TRANSACTION = 'the outbox needs a transaction, but the connection commits automatically; await BEGIN first';

/** @param {string} table @param {string} condition */
const insertIf = (table, condition) => `
INSERT INTO ${table} (queue, fields, run_at, job_key, cancel)
SELECT $1, $2::jsonb, coalesce($3::timestamptz, clock_timestamp() + $4::bigint * interval '1 millisecond'), $5, $6
WHERE ${condition}`;

/**
 * Pools and ORMs also have a method query, but may run it outside the transaction.
 * @param {any} candidate
 * @returns {candidate is api.PostgresClient}
 */
function isClient(candidate) {
    return typeof candidate?.escapeLiteral === 'function';
}

/** @param {string | undefined} schema */
function tableIn(schema) {
    if (schema === undefined) {
        return 'quorumlog_outbox';
    }
    if (
        typeof schema !== 'string' ||
        !schema ||
        schema.includes('\0') ||
        Buffer.byteLength(schema) > MAX_SCHEMA_BYTES
    ) {
        throw new TypeError(`a schema's name must be a string of 1 to 63 bytes without NUL, not '${schema}'`);
    }
    return `"${schema.replaceAll('"', '""')}".quorumlog_outbox`;
}

/** @param {api.PostgresClient} client @param {string} table @param {Row} row */
async function insertWithClient(client, table, {queue, json, time, delayMs, key}) {
    const isCancellation = json === null;
    const values = [queue, json, time, delayMs, key, isCancellation];
    // Before version 8.21, the client has no status. In a pipeline, the status lags behind the queries.
    const knowsStatus = client.getTransactionStatus !== undefined && Reflect.get(client, 'pipeline') !== true;
    const insert = knowsStatus ? insertCheckedByClient : insertCheckedByDatabase;
    if (!(await insert(client, table, values))) {
        throw new Error(NO_TRANSACTION);
    }
}

/** @param {api.PostgresClient} client @param {string} table @param {unknown[]} values */
async function insertCheckedByClient(client, table, values) {
    if (client.getTransactionStatus?.() === 'I') {
        return false;
    }
    // A ROLLBACK may be ahead in the client's queue. The client converts a parameter when its query's turn comes.
    let isInTransaction = true;
    const condition = {
        toPostgres: () => {
            isInTransaction = client.getTransactionStatus?.() !== 'I';
            return isInTransaction;
        },
    };
    await client.query(insertIf(table, '$7'), [...values, condition]);
    return isInTransaction;
}

/**
 * The mark ends with its transaction. Both queries are queued at once, so that no COMMIT gets between them.
 * @param {api.PostgresClient} client
 * @param {string} table
 * @param {unknown[]} values
 */
async function insertCheckedByDatabase(client, table, values) {
    const mark = client.query(MARK_TRANSACTION, []);
    const insert = client.query(insertIf(table, REQUIRE_MARK), values);
    try {
        await Promise.all([mark, insert]);
        return true;
    } catch (error) {
        if (String(error).includes(NO_MARK)) {
            return false;
        }
        throw error;
    }
}

exports.insertWithClient = insertWithClient;
exports.isClient = isClient;
exports.tableIn = tableIn;
