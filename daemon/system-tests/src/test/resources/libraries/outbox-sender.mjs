// Makes the calls that OutboxSendersIT expects.
// Its arguments are the database's URL, the path of node-postgres and the kind of connection.

import {rejects} from 'node:assert/strict';
import {createRequire} from 'node:module';
import {Jobs, JobType} from 'quorumlog';

const [connectionString, driver, kind] = process.argv.slice(2);
const {Pool} = createRequire(import.meta.url)(driver);
const time = new Date('2040-01-01T00:00:00Z');
const fields = {
    ...new JobType('welcome').job({to: 'ada'}),
    text: '"\'\\\n\x01 $1 😀 \ud800',
    bytes: Buffer.from('\ufeffé'),
    number: 1e21,
    flag: true,
};
const tenant = {
    send(job, next) {
        job.fields.tenant = 't';
        return next();
    },
};

const jobs = new Jobs({middleware: [tenant]});
const mail = jobs.queue(kind);
await mail.send(fields);

const pool = new Pool({connectionString, pipeline: kind === 'pg-pipeline'});
const client = await pool.connect();
const callback = job => client.query('SELECT quorumlog_send($1)', [job]);
const outbox = mail.outbox(kind === 'pg-callback' ? callback : client);
await rejects(mail.outbox(pool).send({}), /no pool/);
await rejects(outbox.send({}), /commits automatically/);

await client.query('BEGIN');
await outbox.send({a: 'x'.repeat(999_975)});
// When one branch of Promise.all fails, the others still send while the rollback is under way.
const rollback = client.query('ROLLBACK');
await rejects(outbox.send({to: 'nobody'}), /commits automatically/);
await rollback;

if (kind === 'pg-callback') {
    // Another transaction takes the connection between the two calls.
    await client.query('BEGIN');
    const interrupted = job => callback(job).finally(() => client.query('ROLLBACK; BEGIN'));
    await rejects(mail.outbox(interrupted).send({to: 'nobody'}), /transaction has ended/);
    await rejects(outbox.sendIn(Infinity, {to: 'nobody'}), /bigint/);
    await client.query('ROLLBACK');
    await rejects(callback('{"version": 2}'), /outbox schema --function/);
}

await client.query('BEGIN');
await rejects(outbox.send({a: Buffer.of(255)}), /UTF-8/);
await rejects(outbox.send({a: '\0'}), /NUL/);
await rejects(outbox.send({a: 'é'.repeat(499_988)}), /has 1000000/);
await rejects(outbox.send({'job-at': 1}), /reserved/);
await rejects(outbox.send({}, {delay: 1}), /sendIn/);
await rejects(outbox.cancel('k'.repeat(1025)), /1,024/);
await outbox.send(fields);
await outbox.sendIn(3_600_000, {to: 'in'});
await outbox.sendAt(time, {to: 'at'});
await outbox.schedule('kept', time, {to: 'keyed'});
await outbox.schedule('canceled', 3_600_000, {});
await outbox.cancel('canceled');
await client.query('COMMIT');

const options = {key: 'k', replace: true, at: time};
const upgraded =
    kind === 'pg-callback'
        ? mail.outbox(job => client.query('SELECT upgraded.quorumlog_send($1)', [job]))
        : mail.outbox(client, {schema: 'upgraded'});
await client.query('BEGIN');
await rejects(outbox.submit({}, options), /outbox schema --submit/);
await client.query('ROLLBACK; BEGIN');
await upgraded.submit({to: 'ada'}, options);
await client.query('COMMIT');

client.release();
await pool.end();
await jobs.close();
