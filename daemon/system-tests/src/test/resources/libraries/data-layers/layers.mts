// Sends through each data layer with the manual's line.

import {PrismaPg} from '@prisma/adapter-pg';
import {type Prisma, PrismaClient} from '@prisma/client';
import {defineContract, postgres18, postgresDriver} from '@prisma/orm-postgres/contract-builder';
import prismaPostgres from '@prisma/orm-postgres/runtime';
import * as drizzleOrm from 'drizzle-orm';
import {drizzle} from 'drizzle-orm/node-postgres';
import knex, {type Knex} from 'knex';
import * as kysely from 'kysely';
import pg from 'pg';
import postgres from 'postgres';
import {DataSource, type EntityManager} from 'typeorm';
import {check, mail, url} from './checks.mts';

async function usePrisma7() {
    const prisma = new PrismaClient({adapter: new PrismaPg({connectionString: url})});
    await check<Prisma.TransactionClient>('Prisma 7', {
        pool: prisma,
        transaction: work => prisma.$transaction(work, {maxWait: 90_000, timeout: 90_000}),
        outbox: tx => mail.outbox(job => tx.$queryRaw`SELECT quorumlog_send(${job})`),
        withoutRows: (tx, job) => tx.$executeRaw`SELECT quorumlog_send(${job})`,
    });
    await prisma.$disconnect();
}

async function usePrisma8() {
    const contract = defineContract({requiredCapabilities: [...postgres18, ...postgresDriver]}, () => ({models: {}}));
    const db = prismaPostgres({contract, url, verifyContractSignature: false});
    await check<Pick<typeof db, 'query'>>('Prisma 8', {
        pool: db,
        transaction: work => db.transaction(work),
        outbox: tx =>
            mail.outbox(job =>
                tx.query(db.raw.sql`SELECT quorumlog_send(${job}) AS r`.returnsRow({r: 'pg/text@1'}).build()),
            ),
        withoutRows: (_, job) => db.raw.sql`SELECT quorumlog_send(${job})`,
    });
    await db.close();
}

async function useDrizzle() {
    const {sql} = drizzleOrm;
    const db = drizzle(url);
    await check<Pick<typeof db, 'execute'>>('Drizzle', {
        pool: db,
        transaction: work => db.transaction(work),
        outbox: tx => mail.outbox(job => tx.execute(sql`SELECT quorumlog_send(${job})`)),
        withoutRows: (_, job) => sql`SELECT quorumlog_send(${job})`,
    });
    await db.$client.end();
}

async function useKysely() {
    const {Kysely, PostgresDialect, sql} = kysely;
    const db = new Kysely({dialect: new PostgresDialect({pool: new pg.Pool({connectionString: url})})});
    await check<typeof db>('Kysely', {
        pool: db,
        transaction: work => db.transaction().execute(work),
        outbox: tx => mail.outbox(job => sql`SELECT quorumlog_send(${job})`.execute(tx)),
        withoutRows: (tx, job) => sql`SELECT quorumlog_send(${job})`.compile(tx),
    });
    await db.destroy();
}

async function useKnex() {
    const db = knex({client: 'pg', connection: url});
    await check<Knex>('Knex', {
        pool: db,
        transaction: work => db.transaction(work),
        outbox: tx => mail.outbox(job => tx.raw('SELECT quorumlog_send(?)', [job])),
        withoutRows: (tx, job) => [tx.raw('SELECT quorumlog_send(?)', [job])],
    });
    await db.destroy();
}

async function useTypeOrm() {
    const source = await new DataSource({type: 'postgres', url}).initialize();
    await check<EntityManager>('TypeORM', {
        pool: source.manager,
        transaction: work => source.transaction(work),
        outbox: manager => mail.outbox(job => manager.query('SELECT quorumlog_send($1)', [job])),
        withoutRows: (manager, job) => manager.createQueryBuilder().select('quorumlog_send(:job)').setParameters({job}),
    });
    await source.destroy();
}

async function usePostgresJs() {
    const sql = postgres(url, {transform: postgres.camel});
    await check<postgres.Sql | postgres.TransactionSql>('postgres.js', {
        pool: sql,
        transaction: work => sql.begin(work),
        outbox: tx => mail.outbox(job => tx`SELECT quorumlog_send(${job})`),
        withoutRows: (tx, job) => [tx`SELECT quorumlog_send(${job})`],
    });
    await sql.end();
}

async function useSchemaOption() {
    const client = new pg.Client(url);
    await client.connect();
    await client.query('BEGIN');
    await mail.outbox(client, {schema: 'Tenant "%s"'}).send({to: 'the option'});
    await client.query('COMMIT');
    await client.end();
}

for (const use of [usePrisma7, usePrisma8, useDrizzle, useKysely, useKnex, useTypeOrm, usePostgresJs]) {
    await use();
}
await useSchemaOption();
