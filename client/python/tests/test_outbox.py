"""What the outbox asks of its connection."""

import asyncio
from contextlib import nullcontext
from datetime import datetime, timedelta, timezone
from types import SimpleNamespace
from typing import Any

from scripted_link import ScriptedTest

FIELDS = {"to": "ada"}
JSON = '{"to": "ada"}'
TIME = datetime(2040, 1, 1, tzinfo=timezone.utc)
IDLE, ACTIVE, IN_TRANSACTION = 0, 1, 2
PSYCOPG2_HAS_BEGUN = 2

CALLS: list[tuple[str, list[object], list[object]]] = [
    ("send", [FIELDS], ["mail", JSON, None, None, None, False]),
    ("send_in", [90, FIELDS], ["mail", JSON, None, 90_000, None, False]),
    ("send_at", [TIME, FIELDS], ["mail", JSON, TIME, None, None, False]),
    ("schedule", ["k", timedelta(seconds=90), FIELDS], ["mail", JSON, None, 90_000, "k", False]),
    ("schedule", ["k", TIME, FIELDS], ["mail", JSON, TIME, None, "k", False]),
    ("cancel", ["k"], ["mail", None, None, None, "k", True]),
]


class Recording:
    """A connection that is its own cursor."""

    def __init__(self, autocommit: bool) -> None:
        self.autocommit = autocommit
        self.rows: list[object] = []
        self.rowcount = 1

    def cursor(self) -> object:
        return nullcontext(self)

    def execute(self, sql: str, parameters: object = None) -> Any:
        if "INSERT" in sql:
            self.rows.append(parameters)

    def commit(self) -> Any:
        raise AssertionError("only the application may commit")


class Django(Recording):
    in_atomic_block = False
    vendor = "postgresql"

    def get_autocommit(self) -> bool:
        return self.autocommit


class Psycopg(Recording):
    def __init__(self, autocommit: bool, status: int = IDLE) -> None:
        super().__init__(autocommit)
        self.info = SimpleNamespace(transaction_status=status)


class AsyncPsycopg(Psycopg):
    async def execute(self, sql: str, parameters: object = None) -> None:
        super().execute(sql, parameters)

    async def commit(self) -> None:
        super().commit()


class OutboxTest(ScriptedTest):
    def call(self, connection: Recording, method: str, *arguments: object) -> None:
        outbox = self.mail.outbox(connection)
        if isinstance(connection, AsyncPsycopg):
            asyncio.run(getattr(outbox, f"a{method}")(*arguments))
        else:
            getattr(outbox, method)(*arguments)

    def test_each_call_inserts_one_row_with_its_time_and_key(self) -> None:
        for kind in (Django, Psycopg, AsyncPsycopg):
            for method, arguments, row in CALLS:
                with self.subTest(kind=kind, method=method):
                    connection = kind(autocommit=False)
                    self.call(connection, method, *arguments)
                    self.assertEqual([row], connection.rows)

    def test_a_submission_has_its_mode_in_a_reserved_field(self) -> None:
        cases: list[tuple[dict[str, Any], str, list[object]]] = [
            ({"delay": 0}, "ended", [None, None]),
            ({"until": "started", "delay": 90}, "started", [None, 90_000]),
            ({"replace": True, "at": TIME}, "replace", [TIME, None]),
        ]
        for options, mode, time in cases:
            blocking, awaited = Psycopg(autocommit=False), AsyncPsycopg(autocommit=False)
            self.mail.outbox(blocking).submit(FIELDS, key="k", **options)
            asyncio.run(self.mail.outbox(awaited).asubmit(FIELDS, key="k", **options))
            row = ["mail", f'{{"job-key": {{"submit": "{mode}"}}, "to": "ada"}}', *time, "k", False]
            self.assertEqual([row, row], blocking.rows + awaited.rows)

    def test_each_call_refuses_automatic_commits(self) -> None:
        for kind in (Django, Psycopg, AsyncPsycopg):
            for method, arguments, _ in CALLS:
                with self.subTest(kind=kind, method=method):
                    connection = kind(autocommit=True)
                    with self.assertRaisesRegex(RuntimeError, "commits automatically"):
                        self.call(connection, method, *arguments)
                    self.assertEqual([], connection.rows)

    def test_a_transaction_block_suspends_automatic_commits(self) -> None:
        for kind in (Psycopg, AsyncPsycopg):
            connection = kind(autocommit=True, status=IN_TRANSACTION)
            self.call(connection, "send", FIELDS)
            self.assertEqual(1, len(connection.rows))

    def test_a_send_fails_if_a_rollback_has_overtaken_it(self) -> None:
        connection = AsyncPsycopg(autocommit=True, status=IN_TRANSACTION)
        connection.rowcount = 0
        with self.assertRaisesRegex(RuntimeError, "needs a transaction"):
            self.call(connection, "send", FIELDS)

    def test_a_pool_or_the_wrong_kind_of_connection_is_refused(self) -> None:
        for connection in (object(), AsyncPsycopg(autocommit=False)):
            self.assertRaises(TypeError, self.mail.outbox(connection).send, FIELDS)

    def test_an_invalid_job_does_not_reach_the_database(self) -> None:
        connection = Psycopg(autocommit=False)
        outbox = self.mail.outbox(connection)
        self.assertRaises(ValueError, outbox.send, {"to": "\0"})
        self.assertRaises(ValueError, outbox.send, {"to": "x" * 1_000_000})
        self.assertRaises(ValueError, outbox.cancel, "k" * 1025)
        self.assertRaisesRegex(ValueError, "needs a key", outbox.submit, FIELDS, key=None)
        self.assertRaisesRegex(ValueError, "reserved", outbox.submit, {"dead-letter-reason": ""}, key="k")
        self.assertEqual([], connection.rows)

    def test_cancel_refuses_the_id_of_a_plain_job(self) -> None:
        for connection in (Psycopg(autocommit=False), AsyncPsycopg(autocommit=False)):
            self.assertRaisesRegex(ValueError, "ID of a plain job", self.call, connection, "cancel", "1798931365842-7")
            self.assertEqual([], connection.rows)

    def test_the_database_decides_if_the_driver_cannot_tell(self) -> None:
        django: Any = Django(autocommit=False)
        django.connection = SimpleNamespace(info=SimpleNamespace(transaction_status=IDLE), status=PSYCOPG2_HAS_BEGUN)
        for connection in (Psycopg(autocommit=True, status=ACTIVE), django):
            self.call(connection, "send", FIELDS)
            connection.rowcount = 0
            self.assertRaisesRegex(RuntimeError, "needs a transaction", self.call, connection, "send", FIELDS)

    def test_a_schema_that_would_not_apply_as_written_is_refused(self) -> None:
        for schema in ("", "é" * 32, "a\0"):
            outbox = self.mail.outbox(Psycopg(autocommit=False), schema=schema)
            self.assertRaisesRegex(ValueError, "1 to 63 bytes", outbox.send, FIELDS)
        outbox = self.mail.outbox(self.fail, schema="tenant")
        self.assertRaisesRegex(TypeError, "tenant.quorumlog_send", outbox.send, FIELDS)
