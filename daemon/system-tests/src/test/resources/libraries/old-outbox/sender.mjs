// Makes the calls of OldOutboxSender.java, and takes its arguments. NODE_POSTGRES is the path of node-postgres.

import {createRequire} from 'node:module';
import {Jobs} from 'quorumlog';

const [connectionString, round] = process.argv.slice(2);
const {Client} = createRequire(import.meta.url)(process.env.NODE_POSTGRES);
const text = '"\'\\\n ? größe';
const distant = new Date('2100-01-01T00:00:00Z');

const jobs = new Jobs();
const client = new Client({connectionString});
await client.connect();
await client.query('BEGIN');
const outbox = jobs.queue('JAVASCRIPT').outbox(client);
await outbox.send({n: round, text});
await outbox.sendAt(distant, {n: round});
await outbox.schedule('replaced', distant, {n: `keyed-${round}`});
await outbox.schedule('canceled', distant, {n: 'canceled'});
await outbox.cancel('canceled');
await outbox.submit({n: `tracked-${round}`, text}, {key: round});
await client.query('COMMIT');
await client.end();
await jobs.close();
