// Sends jobs as part of the application's PostgreSQL transaction.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Row, Timing} from '../producer/outbox-row.js' */
const {isUtf8} = require('node:buffer');
const {checkOptions, KEY, millis, refuseExtra, wellFormed} = require('../values/fields.js');
const {refusePlainId} = require('../tracked/job-store.js');
const {withCauses} = require('../values/reasons.js');
const {insertWithCallback, isCallback} = require('../producer/outbox-callback.js');
const {insertWithClient, isClient, tableIn} = require('../producer/outbox-client.js');
const {Submission} = require('../tracked/submission.js');

const MAX_BYTES = 999_999;
const MAX_KEY_BYTES = 1024;
const WRONG_TARGET =
    'the outbox needs a PostgreSQL client of node-postgres or a callback, and no pool or ORM; pass the client that ' +
    "ran BEGIN, or query in the ORM's transaction, as in outbox(job => tx.query('SELECT quorumlog_send($1)', [job]))";
const NO_OPTIONS = 'a job has no options, so use sendIn for a delay, and schedule or submit for a key';
const NO_KEY = 'a submission in the outbox needs a key, because it returns no handle; find the job with job(key)';
/** Only a submission in format 1 violates this constraint. */
const RESERVED_FIELDS = 'job_at_and_job_key_are_reserved';
const NEEDS_FORMAT_2 =
    'submit needs format 2 of the outbox, so PostgreSQL has aborted this transaction; roll it back, ' +
    'and run the SQL that the command "outbox schema --submit" prints';

/** @implements {api.Outbox} */
class Outbox {
    #store;
    #queue;
    #middleware;
    #target;
    #table;
    #onInserted;

    /**
     * @param {import('../tracked/job-store.js').JobStore} store
     * @param {import('../values/middleware.js').MiddlewareChain} middleware
     * @param {api.PostgresClient | api.OutboxCallback} target
     * @param {api.OutboxOptions} options
     * @param {(row: Row) => Promise<void> | undefined} onInserted
     */
    constructor(store, middleware, target, options, onInserted) {
        checkOptions(options, 'schema');
        if (options.schema !== undefined && isCallback(target)) {
            throw new TypeError('a callback takes no schema; name it in the query, as in tenant.quorumlog_send');
        }
        this.#store = store;
        this.#queue = store.queue;
        this.#middleware = middleware;
        this.#target = target;
        this.#table = tableIn(options.schema);
        this.#onInserted = onInserted;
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

    /** @param {api.Fields} fields @param {api.SubmitOptions} options @param {unknown[]} extra */
    async submit(fields, options = {}, ...extra) {
        refuseExtra(extra, 'submit takes the fields and one object of options');
        const submission = new Submission(options);
        if (options.key === undefined) {
            throw new TypeError(NO_KEY);
        }
        const when = submission.time === undefined ? undefined : (options.at ?? options.delay);
        const timing = {...(when === undefined ? {} : timingOf(when)), key: submission.key};
        await this.#middleware.send(this.#queue, fields, encoded => {
            const json = withMode(toJson(submission.job(this.#queue, encoded).fields), submission);
            return this.#insert(json, timing).catch(explainFormat1);
        });
    }

    /** @param {string} key */
    async cancel(key) {
        refusePlainId(this.#store, checkedKey(key));
        await this.#insert(null, {key});
    }

    /** @param {api.Fields} fields @param {Timing} timing @param {unknown[]} extra */
    #add(fields, timing, extra) {
        refuseExtra(extra, NO_OPTIONS);
        return this.#middleware.send(this.#queue, fields, encoded => this.#insert(toJson(encoded), timing));
    }

    /** @param {string | null} json @param {Timing} timing */
    async #insert(json, timing) {
        const row = {queue: this.#queue, json, ...timing};
        if (isClient(this.#target)) {
            await insertWithClient(this.#target, this.#table, row);
        } else if (isCallback(this.#target)) {
            await insertWithCallback(this.#target, row);
        } else {
            throw new TypeError(WRONG_TARGET);
        }
        await this.#onInserted(row);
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
    const bytes = Buffer.byteLength(wellFormed(key));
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

/**
 * Adds the mode as a reserved field. Format 2 moves that to the column submit, and format 1 refuses it.
 * @param {string} json
 * @param {Submission} submission
 */
function withMode(json, {replaces, isUntilStarted}) {
    const until = isUntilStarted ? 'started' : 'ended';
    return JSON.stringify({[KEY]: {submit: replaces ? 'replace' : until}, ...JSON.parse(json)});
}

/** @param {unknown} error */
function explainFormat1(error) {
    const hasFormat1 = withCauses(error).some(each => String(Object(each).message).includes(RESERVED_FIELDS));
    throw hasFormat1 ? new Error(NEEDS_FORMAT_2, {cause: error}) : error;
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
