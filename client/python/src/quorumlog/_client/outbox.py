"""Sends jobs as part of the application's PostgreSQL transaction."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime, timezone
from typing import Any, NamedTuple

from .._producer.outbox_callback import CallbackWriter, is_callback
from .._producer.outbox_connection import ConnectionWriter, is_connection
from .._producer.outbox_row import Row
from .._tracked.job_store import JobStore
from .._tracked.submission import Submission, Until
from .._values.fields import KEY, Duration, Fields, millis, time_text
from .._values.middleware import Chain

_MAX_BYTES = 999_999
_MAX_KEY_BYTES = 1024
_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_RESERVED_FIELDS = "job_at_and_job_key_are_reserved"  # Only a submission in format 1 violates this constraint.


class _Timing(NamedTuple):
    time: datetime | None = None
    delay_ms: int | None = None
    key: str | None = None


class Outbox:
    """A queue's outbox, from `Queue.outbox`. Each call only inserts a row, and a relay adds the job after the commit.

    Fields are those of `Queue`, but must be UTF-8 without NUL. Methods such as `asend` are for psycopg's
    AsyncConnection and for async callbacks; their middleware ends before the row is inserted.
    """

    def __init__(
        self, store: JobStore, chain: Chain, target: Any, schema: str | None, on_inserted: Callable[[Row], None]
    ) -> None:
        self._store = store
        self._queue = store.queue
        self._chain = chain
        self._target = target
        self._schema = schema
        self._on_inserted = on_inserted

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

    def submit(
        self,
        fields: Fields,
        *,
        key: str,
        until: Until | None = None,
        replace: bool = False,
        delay: Duration | None = None,
        at: datetime | None = None,
    ) -> None:
        """Adds a tracked job like `Queue.submit`, unless another one holds its key when the relay gets to this row.

        `Queue.job` finds the job later.
        """
        submission = Submission(fields, key=key, until=until, replace=replace, delay=delay, at=at)
        timing = _timing_of(submission)
        with _explaining_format_1():
            self._chain.send(self._queue, fields, lambda encoded: self._insert(self._json(submission, encoded), timing))

    def cancel(self, key: str) -> None:
        """Cancels like `Queue.cancel`, but only once the relay gets to this row."""
        self._insert(None, self._cancellation(key))

    async def asend(self, fields: Fields) -> None:
        await self._aadd(fields, _Timing())

    async def asend_in(self, delay: Duration, fields: Fields) -> None:
        await self._aadd(fields, _timing(delay))

    async def asend_at(self, time: datetime, fields: Fields) -> None:
        await self._aadd(fields, _Timing(_checked_time(time)))

    async def aschedule(self, key: str, when: datetime | Duration, fields: Fields) -> None:
        await self._aadd(fields, _timing(when, _checked_key(key)))

    async def asubmit(
        self,
        fields: Fields,
        *,
        key: str,
        until: Until | None = None,
        replace: bool = False,
        delay: Duration | None = None,
        at: datetime | None = None,
    ) -> None:
        submission = Submission(fields, key=key, until=until, replace=replace, delay=delay, at=at)
        timing = _timing_of(submission)
        text = self._chain.send(self._queue, fields, lambda encoded: self._json(submission, encoded))
        with _explaining_format_1():
            await self._ainsert(text, timing)

    async def acancel(self, key: str) -> None:
        await self._ainsert(None, self._cancellation(key))

    def _cancellation(self, key: str) -> _Timing:
        self._store.refuse_plain_id(_checked_key(key))
        return _Timing(key=key)

    def _add(self, fields: Fields, timing: _Timing) -> None:
        self._chain.send(self._queue, fields, lambda encoded: self._insert(_to_json(encoded), timing))

    async def _aadd(self, fields: Fields, timing: _Timing) -> None:
        # A thread could insert the row after a canceled caller has left its transaction, so none is used.
        await self._ainsert(self._chain.send(self._queue, fields, _to_json), timing)

    def _json(self, submission: Submission, encoded: dict[str, bytes]) -> str:
        """Adds the mode as a reserved field. Format 2 moves that to the column submit, and format 1 refuses it."""
        job = submission._new_job(self._queue, encoded)
        mode = {"submit": "replace" if job.replace else job.until}
        return json.dumps({KEY: mode, **json.loads(_to_json(encoded))}, ensure_ascii=False)

    def _insert(self, text: str | None, timing: _Timing) -> None:
        row = self._row(text, timing)
        self._writer().insert(row)
        self._on_inserted(row)

    async def _ainsert(self, text: str | None, timing: _Timing) -> None:
        row = self._row(text, timing)
        await self._writer().ainsert(row)
        self._on_inserted(row)

    def _row(self, text: str | None, timing: _Timing) -> Row:
        return Row(self._queue, text, timing.time, timing.delay_ms, timing.key, cancel=text is None)

    def _writer(self) -> CallbackWriter | ConnectionWriter:
        """Chooses for each call, because a proxy may have no connection before that."""
        if is_connection(self._target) or not is_callback(self._target):
            return ConnectionWriter(self._target, self._schema)
        if self._schema is not None:
            raise TypeError("a callback takes no schema; name it in the query, as in tenant.quorumlog_send")
        return CallbackWriter(self._target)


def _timing(when: datetime | Duration, key: str | None = None) -> _Timing:
    if isinstance(when, datetime):
        return _Timing(time=_checked_time(when), key=key)
    return _Timing(delay_ms=millis(when), key=key)


def _timing_of(submission: Submission) -> _Timing:
    if submission.key is None:
        raise ValueError("a submission in the outbox needs a key, because it returns no handle")
    if submission.at is not None:
        return _timing(submission.at, submission.key)
    return _Timing(delay_ms=millis(submission.delay or 0) or None, key=submission.key)


@contextmanager
def _explaining_format_1() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        if _RESERVED_FIELDS not in str(error):
            raise
        raise RuntimeError(
            "submit needs format 2 of the outbox, so PostgreSQL has aborted this transaction; roll it back, "
            'and run the SQL that the command "outbox schema --submit" prints'
        ) from error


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
