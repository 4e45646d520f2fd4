// What the outbox asks of its connection.

'use strict';

/** @import * as api from '../api.js' */
const assert = require('node:assert/strict');
const {test} = require('node:test');
const {scripted} = require('../test-support/scripted-link.js');

const FIELDS = {to: 'ada'};
const JSON_TEXT = '{"to": "ada"}';
const TIME = '2040-01-01T00:00:00.000Z';

/** @param {string} mode */
const submitted = mode => `{"job-key":{"submit":"${mode}"},"to":"ada"}`;

/** @type {[(outbox: api.Outbox) => Promise<void>, unknown[]][]} */
const CALLS = [
    [outbox => outbox.send(FIELDS), ['mail', JSON_TEXT, null, null, null, false]],
    [outbox => outbox.sendIn(90_000, FIELDS), ['mail', JSON_TEXT, null, 90_000, null, false]],
    [outbox => outbox.sendAt(new Date(TIME), FIELDS), ['mail', JSON_TEXT, TIME, null, null, false]],
    [outbox => outbox.schedule('k', 90_000, FIELDS), ['mail', JSON_TEXT, null, 90_000, 'k', false]],
    [outbox => outbox.schedule('k', new Date(TIME), FIELDS), ['mail', JSON_TEXT, TIME, null, 'k', false]],
    [outbox => outbox.submit(FIELDS, {key: 'k', delay: 0}), ['mail', submitted('ended'), null, null, 'k', false]],
    [
        outbox => outbox.submit(FIELDS, {key: 'k', until: 'started', delay: 90_000}),
        ['mail', submitted('started'), null, 90_000, 'k', false],
    ],
    [
        outbox => outbox.submit(FIELDS, {key: 'k', replace: true, at: new Date(TIME)}),
        ['mail', submitted('replace'), TIME, null, 'k', false],
    ],
    [outbox => outbox.cancel('k'), ['mail', null, null, null, 'k', true]],
];

class RecordingClient {
    /** @type {unknown[][]} */
    rows = [];
    queries = 0;
    status = 'T';
    beforeQuery = () => {};
    escapeLiteral = String;

    getTransactionStatus() {
        return this.status;
    }

    /** @param {string} text @param {any[]} values */
    async query(text, values) {
        this.queries += 1;
        this.beforeQuery();
        assert.match(text, /^\s*INSERT .*WHERE \$7$/s);
        const row = values.map(value => value?.toPostgres?.() ?? value ?? null);
        const condition = row.pop();
        if (condition) {
            this.rows.push(row);
        }
    }
}

test('each call inserts one row with its time and key', async t => {
    const {mail} = scripted(t);
    for (const [call, row] of CALLS) {
        const client = new RecordingClient();
        await call(mail.outbox(client));
        assert.deepEqual(client.rows, [row]);
    }
});

test('each call refuses automatic commits', async t => {
    const {mail} = scripted(t);
    const client = new RecordingClient();
    client.status = 'I';
    for (const [call] of CALLS) {
        await assert.rejects(call(mail.outbox(client)), /commits automatically/);
    }
    assert.equal(client.queries, 0);
});

test('a send fails if a rollback has overtaken it', async t => {
    const client = new RecordingClient();
    client.beforeQuery = () => {
        client.status = 'I';
    };
    await assert.rejects(scripted(t).mail.outbox(client).send(FIELDS), /needs a transaction/);
    assert.deepEqual(client.rows, []);
});

test("each call throws the database's error", async t => {
    const {mail} = scripted(t);
    const client = new RecordingClient();
    client.beforeQuery = () => {
        throw new Error('permission denied');
    };
    for (const [call] of CALLS) {
        await assert.rejects(call(mail.outbox(client)), /permission denied/);
    }
});

test('a pool is refused', async t => {
    /** @type {any} */
    const pool = {query: assert.fail};
    await assert.rejects(scripted(t).mail.outbox(pool).send(FIELDS), /no pool/);
});

test('an invalid job does not reach the database', async t => {
    const client = new RecordingClient();
    const outbox = scripted(t).mail.outbox(client);
    await assert.rejects(outbox.send({to: '\0'}), /NUL/);
    await assert.rejects(outbox.send({to: 'x'.repeat(1_000_000)}), /million bytes/);
    await assert.rejects(outbox.cancel('k'.repeat(1025)), /1,024 bytes/);
    await assert.rejects(outbox.cancel('1798931365842-7'), /ID of a plain job/);
    await assert.rejects(outbox.schedule('post-\ud83d', 1, FIELDS), /surrogate/);
    await assert.rejects(outbox.submit(FIELDS, Object({delay: 1})), /needs a key/);
    await assert.rejects(outbox.submit({'dead-letter-reason': ''}, {key: 'k'}), /reserved/);
    assert.equal(client.queries, 0);
});

test('a client without a status gets both queries before a COMMIT that follows at once', async t => {
    /** @type {string[]} */
    const commands = [];
    /** @type {api.PostgresClient} */
    const client = {escapeLiteral: String, query: async text => void commands.push(text.trim().split(' ')[0])};
    await Promise.all([scripted(t).mail.outbox(client).send(FIELDS), client.query('COMMIT', [])]);
    assert.deepEqual(commands, ['SELECT', 'INSERT', 'COMMIT']);
});

test('a mock without a status may answer every query with an empty result', async t => {
    const client = {escapeLiteral: String, query: async () => ({rows: [], rowCount: 0})};
    await assert.doesNotReject(scripted(t).mail.outbox(client).send(FIELDS));
});

test('a schema that would not apply as written is refused', t => {
    const {mail} = scripted(t);
    for (const schema of ['', 'é'.repeat(32), 'a\0']) {
        assert.throws(() => mail.outbox(new RecordingClient(), {schema}), /1 to 63 bytes/);
    }
    assert.throws(() => mail.outbox(async () => {}, {schema: 'tenant'}), /tenant.quorumlog_send/);
    assert.throws(() => mail.outbox(new RecordingClient(), Object({shema: 'tenant'})), /unknown option/);
});
