"""Inserts an outbox's rows through the application's callback, which calls the SQL function quorumlog_send."""

import inspect
import json
import uuid
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from itertools import islice
from typing import Any

from .outbox_row import Row

_VERSION = 1
_MAX_SEARCHED_VALUES = 1000
_UNDEFINED_FUNCTION = "42883"


def is_callback(candidate: object) -> bool:
    """Classes, SQLAlchemy's session factories and SQLite's connections are callable too."""
    is_data_layer = hasattr(type(candidate), "begin") or hasattr(type(candidate), "cursor")
    return callable(candidate) and not isinstance(candidate, type) and not is_data_layer


class CallbackWriter:
    def __init__(self, callback: Callable[[str], object]) -> None:
        self._callback = callback

    def insert(self, row: Row) -> None:
        with _explaining_missing_function():
            transaction = self._call(_Request())
        _check_inserted(self._call(_Request(transaction=transaction, **row._asdict())))

    async def ainsert(self, row: Row) -> None:
        with _explaining_missing_function():
            transaction = await self._acall(_Request())
        _check_inserted(await self._acall(_Request(transaction=transaction, **row._asdict())))

    def _call(self, request: "_Request") -> str:
        rows = _fetch(self._callback(request.text))
        if inspect.iscoroutine(rows):
            rows.close()
        if inspect.isawaitable(rows):
            raise TypeError("the outbox's callback is async; await asend or another async method")
        return request.find_reply(rows)

    async def _acall(self, request: "_Request") -> str:
        result = await _awaited(self._callback(request.text))
        return request.find_reply(await _awaited(_fetch(result)))


class _Request:
    """Only the function joins the nonce to the prefix, so neither an echo nor a cached result has a reply."""

    def __init__(self, **members: object) -> None:
        nonce = str(uuid.uuid4())
        request = {"version": _VERSION, "nonce": nonce, **members}
        self.text = json.dumps(request, ensure_ascii=False, default=datetime.isoformat)
        self._prefix = f"quorumlog:{_VERSION}:{nonce}:"

    def find_reply(self, rows: object) -> str:
        values = [rows]
        for value in values:  # The loop also visits the members that it adds.
            text = value.decode(errors="replace") if isinstance(value, bytes) else value
            if not isinstance(text, str):
                values.extend(islice(_members(value), _MAX_SEARCHED_VALUES - len(values)))
            elif text.startswith(self._prefix):
                return text.removeprefix(self._prefix)
        raise TypeError(
            f"the outbox's callback has returned no result of quorumlog_send, but {type(rows)}; "
            "it must run the query with its argument, and return the rows, not their number"
        )


def _members(value: Any) -> Iterable[object]:
    """A record of asyncpg has a mapping's methods, but not its type."""
    if hasattr(type(value), "items"):
        return (member for _, member in value.items())
    return value if isinstance(value, Sequence) else ()


def _fetch(result: Any) -> object:
    """Reads a cursor, or a Result of SQLAlchemy."""
    return result.fetchall() if hasattr(result, "fetchall") else result


async def _awaited(result: object) -> object:
    while inspect.isawaitable(result):  # An async callback may return its query's coroutine.
        result = await result
    return result


def _check_inserted(reply: str) -> None:
    if reply != "inserted":
        raise RuntimeError(
            "the outbox needs a transaction, but the callback's query commits automatically, or its transaction has "
            "ended; query through the transaction's own session or connection, not the pool"
        )


@contextmanager
def _explaining_missing_function() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        # SQLAlchemy and Django wrap the driver's error.
        codes = [getattr(each, name, None) for each in (error, error.__cause__) for name in ("sqlstate", "pgcode")]
        if _UNDEFINED_FUNCTION not in codes or "quorumlog_send" not in str(error):
            raise
        raise RuntimeError(
            "the database has no function quorumlog_send(text) where the callback looks for it; "
            'create it with the SQL that the command "outbox schema --function" prints'
        ) from error
