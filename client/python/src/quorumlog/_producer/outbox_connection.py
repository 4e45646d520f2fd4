"""Inserts an outbox's rows with a connection of psycopg or Django, which needs no SQL function."""

import inspect
from typing import Any

from .outbox_row import Row

_INSERT = """
INSERT INTO {table} (queue, fields, run_at, job_key, cancel)
SELECT %s, %s::jsonb, coalesce(%s::timestamptz, clock_timestamp() + %s::bigint * interval '1 millisecond'), %s, %s
"""
# The mark ends with its transaction.
_MARK_TRANSACTION = "SELECT set_config('quorumlog.outbox', 'on', true)"
_IF_MARKED = "WHERE current_setting('quorumlog.outbox', true) = 'on'"
_MAX_SCHEMA_BYTES = 63
_IDLE, _ACTIVE = 0, 1  # Transaction statuses of libpq.
_PSYCOPG2_HAS_BEGUN = 2


class ConnectionWriter:
    def __init__(self, connection: Any, schema: str | None) -> None:
        self._connection = connection
        self._insert = _INSERT.format(table=_table_in(schema))

    def insert(self, row: Row) -> None:
        _check_connection(self._connection, is_async=False)
        with self._connection.cursor() as cursor:
            if _is_status_reliable(self._connection):
                cursor.execute(self._insert, list(row))
                return
            cursor.execute(_MARK_TRANSACTION)
            cursor.execute(self._insert + _IF_MARKED, list(row))
            if cursor.rowcount == 0:
                raise _no_transaction(self._connection)

    async def ainsert(self, row: Row) -> None:
        _check_connection(self._connection, is_async=True)
        async with self._connection.cursor() as cursor:
            # Another task's rollback may be waiting for the connection.
            await cursor.execute(_MARK_TRANSACTION)
            await cursor.execute(self._insert + _IF_MARKED, list(row))
            if cursor.rowcount == 0:
                raise _no_transaction(self._connection)


def is_connection(candidate: object) -> bool:
    return _is_django(candidate) or _status(candidate) is not None


def _is_django(connection: object) -> bool:
    return hasattr(connection, "in_atomic_block")


def _status(connection: object) -> object:
    return getattr(getattr(connection, "info", None), "transaction_status", None)


def _is_status_reliable(connection: object) -> bool:
    """Another thread's statement hides the status. After a COMMIT in SQL, psycopg2 begins no new transaction."""
    driver = getattr(connection, "connection", None) if _is_django(connection) else connection
    status = _status(driver)
    has_missed_end = status == _IDLE and getattr(driver, "status", None) == _PSYCOPG2_HAS_BEGUN
    return status != _ACTIVE and not has_missed_end


def _check_connection(connection: Any, is_async: bool) -> None:
    if not is_connection(connection):
        raise TypeError(
            f"the outbox needs a PostgreSQL connection of psycopg or Django, and no pool, but got {type(connection)}; "
            "with another data layer, pass a callback that queries in its transaction, "
            "such as lambda job: session.scalar(select(func.quorumlog_send(job)))"
        )
    is_django = _is_django(connection)
    if is_django and connection.vendor != "postgresql":
        raise TypeError(
            f"the outbox needs PostgreSQL, but the database is {connection.vendor}; "
            "with other databases, send jobs after the commit"
        )
    if inspect.iscoroutinefunction(connection.commit) != is_async:
        raise TypeError("use asend and the other async methods with an AsyncConnection, and only with that")
    if is_django and connection.get_autocommit():
        raise _no_transaction(connection)
    if _status(connection) == _IDLE and connection.autocommit:
        raise _no_transaction(connection)


def _no_transaction(connection: object) -> RuntimeError:
    if _is_django(connection):
        remedy = "use transaction.atomic()"
    elif hasattr(connection, "transaction"):
        remedy = "use connection.transaction()"
    else:
        remedy = "turn autocommit off, and end transactions only with commit() or rollback()"
    return RuntimeError(f"the outbox needs a transaction, but the connection commits automatically; {remedy}")


def _table_in(schema: str | None) -> str:
    if schema is None:
        return "quorumlog_outbox"
    if not isinstance(schema, str) or "\0" in schema or not 0 < len(schema.encode()) <= _MAX_SCHEMA_BYTES:
        raise ValueError(f"a schema's name must be text of 1 to 63 bytes without NUL, not {schema!r}")
    escaped = schema.replace('"', '""').replace("%", "%%")  # The driver reads % as a placeholder, even in quotes.
    return f'"{escaped}".quorumlog_outbox'
