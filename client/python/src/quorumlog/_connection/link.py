"""Sends commands to the leader. Only `retry` repeats one that may have run, so callers see every lost reply."""

import itertools
import os
import random
import time
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from typing import Any, TypeVar

from .._values.errors import JobsError, is_retriable
from .._values.errors import checked as checked
from .._values.errors import require_before as require_before
from .._values.fields import Command, Word
from .cluster import Cluster
from .connection import translate
from .pool import Pool
from .settings import Settings

T = TypeVar("T")

# For how many seconds an awaited call has waited for a thread, which counts toward its timeout.
time_queued = ContextVar("time_queued", default=0.0)

_PAGE = 1000
_LONGEST_SEARCH = 10

# The end of the current call's retries, which also ends its search for the leader.
_deadline = ContextVar("deadline", default=float("inf"))

# A handler can outlast its client's closing, and its worker must still renew and report the job.
_ignores_closing = ContextVar("ignores_closing", default=False)


def despite_closing(call: Callable[[], T]) -> T:
    outer = _ignores_closing.set(True)
    try:
        return call()
    finally:
        _ignores_closing.reset(outer)


def back_off(earlier_failures: int) -> None:
    """The first repeat follows at once."""
    time.sleep(min(0.5, 0.025 * earlier_failures) * random.uniform(0.5, 1))


def with_deadline(deadline: float, attempt: Callable[[], T]) -> T:
    outer = _deadline.set(deadline)
    try:
        return attempt()
    finally:
        _deadline.reset(outer)


def connection_deadline() -> float:
    """Returns until when the current attempt may wait for a connection."""
    return min(_deadline.get(), time.monotonic() + _LONGEST_SEARCH)


class Link:
    """It is thread-safe, and a forked child can use it."""

    def __init__(self, settings: Settings, timeout: float) -> None:
        self._settings = settings
        self._timeout = timeout
        self._cluster = Cluster(settings.servers)
        self._pool = Pool(settings, self._cluster)
        self._pid = os.getpid()
        self._is_closed = False
        self._late_users: set[object] = set()

    @property
    def timeout(self) -> float:
        return self._timeout

    @property
    def answers(self) -> int:
        """Changes whenever the cluster has answered a request."""
        return self._pool.answers

    def pipeline(self, commands: Sequence[Command], not_after: float = float("inf")) -> list[Any]:
        """Returns a reply for each command, which may be a JobsError. It sends nothing after a monotonic time."""
        self._require_open()
        if self._pid != os.getpid():
            # The parent's other threads do not exist here, and may have held locks and connections.
            self._drop_idle()
            self._cluster.after_fork()
            self._pool = Pool(self._settings, self._cluster)
            self._pid = os.getpid()
        return self._pool.send(commands, not_after, connection_deadline())

    def _require_open(self) -> None:
        if self._is_closed and not _ignores_closing.get():
            raise JobsError("the client is closed", kind="closed")

    def busy_error(self) -> JobsError:
        return self._pool.busy_error()

    def call_all(self, commands: Sequence[Command]) -> list[Any]:
        """Pipelines any number of short commands. It raises if a reply tells of an outage, and returns other errors."""
        replies = []
        for start in range(0, len(commands), _PAGE):
            for reply in self.pipeline(commands[start : start + _PAGE]):
                if is_retriable(reply):
                    raise reply
                replies.append(reply)
        return replies

    def call(self, *command: Word) -> Any:
        return checked(self.pipeline([command])[0])

    def transaction(self, commands: Sequence[Command], not_after: float = float("inf")) -> list[Any]:
        replies = [checked(reply) for reply in self.pipeline([["MULTI"], *commands, ["EXEC"]], not_after)]
        return [translate(reply) for reply in replies[-1]]

    def retry(self, attempt: Callable[[], T], on_failure: Callable[[JobsError], object] = lambda error: None) -> T:
        """Repeats an attempt through an outage, until the timeout."""
        queued = time_queued.get()
        if queued > max(self._timeout, 1):  # With a very short timeout, a call still gets its first attempt.
            raise JobsError("earlier calls have kept the client busy until the timeout", kind="unavailable")
        deadline = time.monotonic() + self._timeout - queued
        failures = itertools.count()
        while True:
            try:
                return with_deadline(deadline, attempt)
            except JobsError as error:
                on_failure(error)
                if not is_retriable(error) or time.monotonic() >= deadline:
                    raise
            back_off(next(failures))

    def ask(self, *command: Word) -> Any:
        """Retries a command that is safe to repeat."""
        return self.retry(lambda: self.call(*command))

    def close(self) -> None:
        self._is_closed = True
        if not self._late_users:
            self._pool.close()

    def keep_connections(self, user: object) -> None:
        """Until `release_connections`, closing leaves them open for the calls that go on despite it."""
        self._late_users.add(user)

    def release_connections(self, user: object) -> None:
        self._late_users.discard(user)
        if self._is_closed:
            self.close()

    def _drop_idle(self) -> None:
        self._pool.drop_idle()
