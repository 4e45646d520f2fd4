"""Decides how long a call waits for the cluster, and which error Celery gets if it fails."""

import contextlib
import itertools
import math
import mmap
import time
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from typing import Literal

from celery.exceptions import Reject
from celery.worker import state
from kombu.exceptions import EncodeError, OperationalError

from .._connection.link import T, back_off
from .._values.errors import JobsError, has_code, is_retriable
from .._values.log import log

Caller = Literal["application", "beat", "worker", "task with acks_late"]
caller: ContextVar[Caller] = ContextVar("caller", default="application")
# The monotonic time from which the current task repeats no call, because its time limit is near.
give_up_at = ContextVar("give_up_at", default=math.inf)


def is_told_to_stop() -> bool:
    try:
        state.maybe_shutdown()
    except SystemExit:
        return True
    return False


class Shutdown:
    """Tells whether the worker is stopping. The prefork pool's processes learn that through shared memory."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._flag = mmap.mmap(-1, 1)

    def begin(self) -> None:
        self._flag[0] = 1

    def has_begun(self) -> bool:
        return self._flag[0] == 1 or is_told_to_stop()


shutdown = Shutdown()


class TaskNotSentError(OperationalError, Reject):  # type: ignore[misc]
    """Celery stores no result for a Reject, so the task that could not send another one can run again."""

    def __init__(self, reason: str, requeue: bool = True) -> None:
        Reject.__init__(self, reason, requeue)

    def __str__(self) -> str:
        return str(self.reason)


class TaskTooLargeError(OperationalError, EncodeError):  # type: ignore[misc]
    """No further attempt would help. Celery fails a task in the usual way if its successor causes an EncodeError."""


@contextlib.contextmanager
def celery_errors(*, sends_task: bool = False) -> Iterator[None]:
    """It never raises a ConnectionError, after which Celery would repeat the call or restart its consumer."""
    try:
        yield
    except JobsError as error:
        if sends_task and has_code(error.__cause__, "TOOBIG"):
            raise TaskTooLargeError(str(error)) from error
        if sends_task and caller.get() == "task with acks_late":
            raise TaskNotSentError(str(error)) from error
        raise OperationalError(str(error)) from error


def outlasts(error: JobsError) -> bool:
    """Returns whether the caller waits beyond its timeout. A worker can't wait for room, because workers make room."""
    is_waiting = caller.get() != "application" and time.monotonic() < give_up_at.get()
    is_passing = error.kind == "unavailable" or (error.kind == "full" and caller.get() == "beat")
    return is_passing and is_waiting and not shutdown.has_begun()


def retry_through_outage(
    retry: Callable[..., T], attempt: Callable[[], T], on_failure: Callable[[JobsError], object] = lambda error: None
) -> T:
    """Extends `Link.retry`, so that a worker and beat go on after the timeout."""

    def on_early_failure(error: JobsError) -> None:
        on_failure(error)
        if time.monotonic() >= give_up_at.get():
            raise error

    try:
        return retry(attempt, on_early_failure)
    except JobsError as error:
        if not is_retriable(error) or not outlasts(error):
            raise
        log.warning("a call waits until the cluster is back: %s", error)
    failures = itertools.count(1)
    while True:
        back_off(next(failures))
        try:
            return attempt()
        except JobsError as error:
            on_failure(error)
            if not is_retriable(error) or not outlasts(error):
                raise
