// What must hold in every data layer. The arguments are the database's URLs for the application and for its owner.

import {deepEqual, rejects} from 'node:assert/strict';
import pg from 'pg';
import {type Outbox, type OutboxCallback, TestJobs} from 'quorumlog';

interface Layer<Handle> {
    pool: Handle;
    transaction(work: (tx: Handle) => Promise<void>): PromiseLike<unknown>;
    outbox(tx: Handle): Outbox;
    /** Returns a query that has not run, or the number of rows. */
    withoutRows(tx: Handle, job: string): unknown;
}

const TEXT = '"\'\\ ? $1 :job %s 😀 {"id": 9007199254740993}';
const owner = new pg.Pool({connectionString: process.argv[3], allowExitOnIdle: true});
const jobs = new TestJobs();

export const url = process.argv[2];
export const mail = await jobs.declare('mail', {tracked: true});

/** Commits one plain job and one submission, with the layer's name. */
export async function check<Handle>(name: string, layer: Layer<Handle>) {
    console.log(name);
    await rejects(layer.outbox(layer.pool).send({to: 'the pool'}), /needs a transaction/);
    await checkMissingFunction(layer);
    await checkFormat1(layer);
    await layer.transaction(async tx => {
        await rejects(layer.outbox(layer.pool).send({to: 'the pool'}), /needs a transaction/);
        await rejects(mail.outbox(tx as OutboxCallback).send({}), /as in outbox\(job =>/);
        await rejects(mail.outbox(async job => layer.withoutRows(tx, job)).send({}), /return the rows/);
        await layer.outbox(tx).send({to: name, text: TEXT});
        await layer.outbox(tx).submit({text: TEXT}, {key: name});
    });
    const recorded = jobs.recorded(mail).map(job => job.fields);
    deepEqual(recorded, [{to: name, text: TEXT}, {text: TEXT}]);

    const rollBack = async (tx: Handle) => {
        await layer.outbox(tx).send({to: 'a rollback'});
        throw new Error('out of stock');
    };
    await rejects(async () => layer.transaction(rollBack), /out of stock/);
    jobs.clear();
}

/** Without its trigger, the table refuses a submission as that of format 1 does. */
async function checkFormat1<Handle>(layer: Layer<Handle>) {
    await owner.query('ALTER TABLE quorumlog_outbox DISABLE TRIGGER submit');
    await rejects(async () => layer.transaction(tx => layer.outbox(tx).submit({}, {key: 'k'})), /schema --submit/);
    await owner.query('ALTER TABLE quorumlog_outbox ENABLE TRIGGER submit');
}

async function checkMissingFunction<Handle>(layer: Layer<Handle>) {
    await owner.query('ALTER FUNCTION quorumlog_send RENAME TO hidden');
    await rejects(async () => layer.transaction(tx => layer.outbox(tx).send({})), /outbox schema --function/);
    await owner.query('ALTER FUNCTION hidden RENAME TO quorumlog_send');
}
