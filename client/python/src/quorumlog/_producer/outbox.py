"""Sends jobs as part of the application's PostgreSQL transaction."""

import inspect
import json
from datetime import datetime, timezone
from typing import Any, NamedTuple

from .._fields import Duration, Fields, millis, time_text
from .._middleware import Chain

_INSERT = """
INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
SELECT %s, %s::jsonb, coalesce(%s::timestamptz, clock_timestamp() + %s::bigint * interval '1 millisecond'), %s, %s
"""
_MARK_TRANSACTION = "SELECT set_config('quorumlog.outbox', 'on', true)"
_INSERT_IF_MARKED = _INSERT + "WHERE current_setting('quorumlog.outbox', true) = 'on'"
_MAX_BYTES = 999_999
_MAX_KEY_BYTES = 1024
_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_IDLE = 0  # The transaction status of libpq.


class _Timing(NamedTuple):
    time: datetime | None = None
    delay_ms: int | None = None
    key: str | None = None


class Outbox:
    """A queue's outbox, from `Queue.outbox`. Each call only inserts a row, and a relay adds the job after the commit.

    Fields are those of `Queue`, but must be UTF-8 without NUL. Methods such as `asend` are for psycopg's
    AsyncConnection; their middleware ends before the row is inserted.
    """

    def __init__(self, queue: str, chain: Chain, connection: Any) -> None:
        self._queue = queue
        self._chain = chain
        self._connection = connection

    def send(self, fields: Fields) -> None:
        """Adds a job."""
        self._add(fields, _Timing())

    def send_in(self, delay: Duration, fields: Fields) -> None:
        """Adds a job after a delay, which counts from this call by the database's clock."""
        self._add(fields, _timing(delay))

    def send_at(self, time: datetime, fields: Fields) -> None:
        """Adds a job at a time, which needs a zone."""
        self._add(fields, _Timing(_checked_time(time)))

    def schedule(self, key: str, when: datetime | Duration, fields: Fields) -> None:
        """Adds a job at a time or after a delay, and replaces the job with this key if that still waits."""
        self._add(fields, _timing(when, _checked_key(key)))

    def cancel(self, key: str) -> None:
        """Cancels the scheduled job with this key, unless it is due before the relay gets to this row."""
        self._insert(None, _Timing(key=_checked_key(key)))

    async def asend(self, fields: Fields) -> None:
        await self._aadd(fields, _Timing())

    async def asend_in(self, delay: Duration, fields: Fields) -> None:
        await self._aadd(fields, _timing(delay))

    async def asend_at(self, time: datetime, fields: Fields) -> None:
        await self._aadd(fields, _Timing(_checked_time(time)))

    async def aschedule(self, key: str, when: datetime | Duration, fields: Fields) -> None:
        await self._aadd(fields, _timing(when, _checked_key(key)))

    async def acancel(self, key: str) -> None:
        await self._ainsert(None, _Timing(key=_checked_key(key)))

    def _add(self, fields: Fields, timing: _Timing) -> None:
        self._chain.send(self._queue, fields, lambda encoded: self._insert(_to_json(encoded), timing))

    async def _aadd(self, fields: Fields, timing: _Timing) -> None:
        # A thread could insert the row after a canceled caller has left its transaction, so none is used.
        await self._ainsert(self._chain.send(self._queue, fields, _to_json), timing)

    def _insert(self, text: str | None, timing: _Timing) -> None:
        _check_connection(self._connection, is_async=False)
        with self._connection.cursor() as cursor:
            cursor.execute(_INSERT, self._parameters(text, timing))

    async def _ainsert(self, text: str | None, timing: _Timing) -> None:
        _check_connection(self._connection, is_async=True)
        async with self._connection.cursor() as cursor:
            # Another task's rollback may be waiting for the connection. The mark ends with its transaction.
            await cursor.execute(_MARK_TRANSACTION)
            await cursor.execute(_INSERT_IF_MARKED, self._parameters(text, timing))
            if cursor.rowcount == 0:
                raise _no_transaction("connection.transaction()")

    def _parameters(self, text: str | None, timing: _Timing) -> list[object]:
        is_cancellation = text is None
        return [self._queue, text, timing.time, timing.delay_ms, timing.key, is_cancellation]


def _check_connection(connection: Any, is_async: bool) -> None:
    is_django = hasattr(connection, "in_atomic_block")
    status = getattr(getattr(connection, "info", None), "transaction_status", None)
    if not is_django and status is None:
        raise TypeError(
            f"the outbox needs a PostgreSQL connection of psycopg or Django, and no pool, but got {type(connection)}"
        )
    if is_django and connection.vendor != "postgresql":
        raise TypeError(
            f"the outbox needs PostgreSQL, but the database is {connection.vendor}; "
            "with other databases, send jobs after the commit"
        )
    if inspect.iscoroutinefunction(connection.commit) != is_async:
        raise TypeError("use asend and the other async methods with an AsyncConnection, and only with that")
    if is_django and connection.get_autocommit():
        raise _no_transaction("transaction.atomic()")
    if status == _IDLE and connection.autocommit:
        raise _no_transaction("connection.transaction()")


def _no_transaction(remedy: str) -> RuntimeError:
    return RuntimeError(f"the outbox needs a transaction, but the connection commits automatically; use {remedy}")


def _timing(when: datetime | Duration, key: str | None = None) -> _Timing:
    if isinstance(when, datetime):
        return _Timing(time=_checked_time(when), key=key)
    return _Timing(delay_ms=millis(when), key=key)


def _checked_time(time: datetime) -> datetime:
    if not isinstance(time, datetime):
        raise TypeError("send_at needs a datetime; for a delay, use send_in")
    time_text(time)  # This refuses a time without a zone.
    return max(time, _EPOCH)


def _checked_key(key: str) -> str:
    if not isinstance(key, str) or not 0 < len(key.encode()) <= _MAX_KEY_BYTES:
        raise ValueError(f"a key in the outbox must be text of 1 to 1,024 bytes, not {key!r:.80}")
    return key


def _to_json(fields: dict[str, bytes]) -> str:
    """Returns PostgreSQL's own form, so that the size is the one that the table checks."""
    text = json.dumps({name: _to_text(name, value) for name, value in fields.items()}, ensure_ascii=False)
    size = len(text.encode())
    if size > _MAX_BYTES:
        raise ValueError(
            f"a job in the outbox must have under a million bytes of JSON, but has {size}; "
            "store the data elsewhere, and send its ID"
        )
    return text


def _to_text(name: str, value: bytes) -> str:
    text = value.decode(errors="replace")
    if text.encode() != value or "\0" in text or "\0" in name:
        raise ValueError(f"the field {name!r} must be UTF-8 without NUL for the outbox; encode binary data as Base64")
    return text
