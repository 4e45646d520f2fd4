"""Sends through each data layer with the manual's line, and commits a job and a submission with the layer's name.

The arguments are the database's URLs for the application and for its owner.
"""

import asyncio
import sys
import unittest
from collections.abc import Iterator
from contextlib import closing, contextmanager

import asyncpg  # type: ignore[import-untyped]
import psycopg2  # type: ignore[import-untyped]
from sqlalchemy import create_engine, func, select
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

from quorumlog.testing import FakeJobs

URL, OWNER_URL = sys.argv[1:]
TEXT = '"\'\\ ? $1 :job %s 😀 {"id": 9007199254740993}'
mail = FakeJobs().queue("mail")
refuses = unittest.TestCase().assertRaisesRegex


@contextmanager
def missing_function() -> Iterator[None]:
    with closing(psycopg2.connect(OWNER_URL)) as connection, connection.cursor() as owner:
        connection.autocommit = True
        owner.execute("ALTER FUNCTION quorumlog_send RENAME TO hidden")
        with refuses(RuntimeError, "outbox schema --function"):
            yield
        owner.execute("ALTER FUNCTION hidden RENAME TO quorumlog_send")


@contextmanager
def format_1() -> Iterator[None]:
    """Without its trigger, the table refuses a submission as that of format 1 does."""
    with closing(psycopg2.connect(OWNER_URL)) as connection, connection.cursor() as owner:
        connection.autocommit = True
        owner.execute("ALTER TABLE quorumlog_outbox DISABLE TRIGGER submit")
        with refuses(RuntimeError, "outbox schema --submit"):
            yield
        owner.execute("ALTER TABLE quorumlog_outbox ENABLE TRIGGER submit")


def use_sqlalchemy() -> None:
    def send(session: Session, to: str) -> None:
        fields = {"to": to, "text": TEXT}
        outbox = mail.outbox(lambda job: session.scalar(select(func.quorumlog_send(job))))
        outbox.send(fields)
        outbox.submit(fields, key=to)

    engine = create_engine(URL.replace("postgresql:", "postgresql+psycopg2:"))
    sessions = sessionmaker(engine)
    with Session(engine.execution_options(isolation_level="AUTOCOMMIT")) as session:
        refuses(RuntimeError, "needs a transaction", send, session, "autocommit")
    with missing_function(), sessions.begin() as session:
        send(session, "no function")
    with format_1(), sessions.begin() as session:
        send(session, "format 1")
    with sessions() as session:
        send(session, "a rollback")
        mail.outbox(lambda job: session.execute(select(func.quorumlog_send(job)))).send({})
        mail.outbox(lambda job: session.execute(select(func.quorumlog_send(job))).mappings()).send({})
        session.rollback()
    with sessions.begin() as session:
        for wrong in (engine, sessions, scoped_session(sessions), Session, session, session.connection()):
            refuses(TypeError, "lambda job", mail.outbox(wrong).send, {})
        refuses(TypeError, "return the rows", mail.outbox(lambda job: select(func.quorumlog_send(job))).send, {})
        with session.begin_nested():
            send(session, "SQLAlchemy")
        with session.begin_nested() as savepoint:
            send(session, "a savepoint's rollback")
            savepoint.rollback()
    engine.dispose()


async def use_async_sqlalchemy() -> None:
    async def send(session: AsyncSession, to: str) -> None:
        fields = {"to": to, "text": TEXT}
        outbox = mail.outbox(lambda job: session.scalar(select(func.quorumlog_send(job))))
        await outbox.asend(fields)
        await outbox.asubmit(fields, key=to)

    engine = create_async_engine(URL.replace("postgresql:", "postgresql+asyncpg:"))
    sessions = async_sessionmaker(engine)
    with refuses(RuntimeError, "needs a transaction"):
        async with AsyncSession(engine.execution_options(isolation_level="AUTOCOMMIT")) as session:
            await send(session, "autocommit")
    with missing_function():
        async with sessions.begin() as session:
            await send(session, "no function")
    with format_1():
        async with sessions.begin() as session:
            await send(session, "format 1")
    async with sessions() as session:
        # The session begins its transaction with its own first statement, which its bare connection does not know.
        bare = await (await session.connection()).get_raw_connection()
        with refuses(RuntimeError, "needs a transaction"):
            await send_with_asyncpg(bare.driver_connection, "the bare connection")
        await send(session, "a rollback")
        await session.rollback()
    async with sessions.begin() as session:
        for wrong in (engine, sessions, session):
            with refuses(TypeError, "lambda job"):
                await mail.outbox(wrong).asend({})
        await send(session, "async SQLAlchemy")
    await engine.dispose()


async def send_with_asyncpg(connection: asyncpg.Connection, to: str) -> None:
    fields = {"to": to, "text": TEXT}
    outbox = mail.outbox(lambda job: connection.fetchval("SELECT quorumlog_send($1)", job))
    await outbox.asend(fields)
    await outbox.asubmit(fields, key=to)


async def use_asyncpg() -> None:
    async with asyncpg.create_pool(URL, min_size=2) as pool, pool.acquire() as connection:
        with missing_function():
            await send_with_asyncpg(connection, "no function")
        with format_1():
            async with connection.transaction():
                await send_with_asyncpg(connection, "format 1")
        with refuses(RuntimeError, "needs a transaction"):
            await send_with_asyncpg(pool, "the pool")
        with refuses(LookupError, "out of stock"):
            async with connection.transaction():
                await send_with_asyncpg(connection, "a rollback")
                await mail.outbox(lambda job: connection.fetch("SELECT quorumlog_send($1)", job)).asend({})
                raise LookupError("out of stock")
        async with connection.transaction():
            with refuses(TypeError, "lambda job"):
                await mail.outbox(connection).asend({})
            with refuses(TypeError, "return the rows"):
                await mail.outbox(lambda job: connection.execute("SELECT quorumlog_send($1)", job)).asend({})
            await send_with_asyncpg(connection, "asyncpg")
            qualified = 'SELECT "Tenant ""%s""".quorumlog_send($1)'
            await mail.outbox(lambda job: connection.fetchrow(qualified, job)).asend({"to": "the function"})


def use_psycopg2() -> None:
    with closing(psycopg2.connect(URL)) as connection, connection.cursor() as cursor:
        mail.outbox(connection).send({"to": "psycopg2", "text": TEXT})
        mail.outbox(connection).submit({"text": TEXT}, key="psycopg2")
        mail.outbox(connection, schema='Tenant "%s"').send({"to": "the option"})
        cursor.execute("COMMIT")
        refuses(RuntimeError, "commits automatically", mail.outbox(connection).send, {"to": "no transaction"})


use_sqlalchemy()
asyncio.run(use_async_sqlalchemy())
asyncio.run(use_asyncpg())
use_psycopg2()
