"""Makes the calls that OutboxSendersIT expects. Its arguments are the database's port and the kind of connection."""

import asyncio
import sqlite3
import sys
import unittest
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone

import psycopg
from django import db
from django.conf import settings
from django.db import transaction
from psycopg_pool import ConnectionPool
from quorumlog import Jobs, JobType, Middleware


@dataclass
class Welcome:
    to: str


class Tenant(Middleware):
    def send(self, outgoing, call_next):
        outgoing.fields["tenant"] = "t"
        call_next()


PORT, KIND = sys.argv[1:]
URL = f"postgresql://postgres@127.0.0.1:{PORT}/postgres"
TIME = datetime(2040, 1, 1, 2, tzinfo=timezone(timedelta(hours=2)))
FIELDS = {
    **JobType("welcome", Welcome).job(Welcome("ada")),
    "text": "\"'\\\n\x01 %s 😀",
    "bytes": "\ufeffé".encode(),
    "number": 1e21,
    "flag": True,
}
OPTIONS = {"key": "k", "replace": True, "at": TIME}
refuses = unittest.TestCase().assertRaisesRegex


def send_all(outbox):
    refuses(ValueError, "UTF-8", outbox.send, {"a": b"\xff"})
    refuses(ValueError, "NUL", outbox.send, {"a": "\0"})
    refuses(ValueError, "has 1000000", outbox.send, {"a": "é" * 499_988})
    refuses(ValueError, "reserved", outbox.send, {"job-at": 1})
    refuses(ValueError, "time zone", outbox.send_at, datetime(2040, 1, 1), {})
    refuses(ValueError, "1,024", outbox.cancel, "k" * 1025)
    outbox.send(FIELDS)
    outbox.send_in(3600, {"to": "in"})
    outbox.send_at(TIME, {"to": "at"})
    outbox.schedule("kept", TIME, {"to": "keyed"})
    outbox.schedule("canceled", 3600, {})
    outbox.cancel("canceled")


def submit(begin, outbox, upgraded):
    with refuses(RuntimeError, "outbox schema --submit"), begin():
        outbox.submit({}, **OPTIONS)
    with begin():
        upgraded.submit({"to": "ada"}, **OPTIONS)


def use_psycopg(mail):
    refuses(TypeError, "no pool", mail.outbox(ConnectionPool(URL, open=False)).send, {})
    refuses(TypeError, "PostgreSQL", mail.outbox(sqlite3.connect(":memory:")).send, {})
    with psycopg.connect(URL) as connection:
        mail.outbox(connection).send({"a": "x" * 999_975})
        connection.rollback()
        connection.autocommit = True
        refuses(RuntimeError, "commits automatically", mail.outbox(connection).send, {})
        with connection.transaction():
            send_all(mail.outbox(connection))
        submit(connection.transaction, mail.outbox(connection), mail.outbox(connection, schema="upgraded"))


def use_callback(mail):
    with psycopg.connect(URL) as connection:
        outbox = mail.outbox(lambda job: connection.execute("SELECT quorumlog_send(%s)", [job]))
        outbox.send({"a": "x" * 999_975})
        connection.rollback()
        send_all(outbox)
        upgraded = mail.outbox(lambda job: connection.execute("SELECT upgraded.quorumlog_send(%s)", [job]))
        submit(connection.transaction, outbox, upgraded)


def use_django(mail):
    server = {"NAME": "postgres", "USER": "postgres", "HOST": "127.0.0.1", "PORT": PORT}
    sqlite = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
    settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", **server}, "other": sqlite})
    outbox = mail.outbox(db.connection)
    refuses(RuntimeError, "atomic", outbox.send, {})
    refuses(TypeError, "is sqlite", mail.outbox(db.connections["other"]).send, {})
    with transaction.atomic():
        send_all(outbox)
        with transaction.atomic():
            outbox.send({"to": "nobody"})
            transaction.set_rollback(True)
    submit(transaction.atomic, outbox, mail.outbox(db.connection, schema="upgraded"))


async def use_async_psycopg(mail):
    async with await psycopg.AsyncConnection.connect(URL, autocommit=True) as connection:
        outbox = mail.outbox(connection)
        with refuses(RuntimeError, "commits automatically"):
            await outbox.asend({})
        # When one branch of gather fails, the others still send while the rollback is under way.
        await connection.execute("BEGIN")
        slow_statement = connection.execute("SELECT pg_sleep(0.1)")
        with refuses(RuntimeError, "commits automatically"):
            await asyncio.gather(slow_statement, connection.rollback(), outbox.asend({"to": "nobody"}))
        async with connection.transaction():
            refuses(TypeError, "asend", outbox.send, {})
            await outbox.asend(FIELDS)
            await outbox.asend_in(3600, {"to": "in"})
            await outbox.asend_at(TIME, {"to": "at"})
            await outbox.aschedule("kept", TIME, {"to": "keyed"})
            await outbox.aschedule("canceled", 3600, {})
            await outbox.acancel("canceled")
        with refuses(RuntimeError, "outbox schema --submit"):
            async with connection.transaction():
                await outbox.asubmit({}, **OPTIONS)
        async with connection.transaction():
            await mail.outbox(connection, schema="upgraded").asubmit({"to": "ada"}, **OPTIONS)


with Jobs(middleware=[Tenant()]) as jobs:
    queue = jobs.queue(KIND)
    queue.send(FIELDS)
    if KIND == "psycopg":
        use_psycopg(queue)
    elif KIND == "callback":
        use_callback(queue)
    elif KIND == "django":
        use_django(queue)
    else:
        asyncio.run(use_async_psycopg(queue))
