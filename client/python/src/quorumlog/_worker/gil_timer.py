"""Ends a process whose GIL is stuck, and writes the stacks of its threads to standard error.

No Python code runs in such a process, so the watchdog can't act. The timer of faulthandler needs no GIL. A process has
only one such timer and one GIL, so the jobs of all its workers count.
"""

import faulthandler
import math
import os
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache

from .._values.job import Job
from .threads import spawn

_TICK = 0.2
_SLACK = 1  # Setting the timer starts a thread. With this many spare seconds, later jobs can share one setting.
_LONGEST_TIMEOUT = 366 * 86_400  # faulthandler refuses huge values.


class GilTimer:
    """It is set only while a job runs, so that an idle process survives any pause."""

    def __init__(self) -> None:
        self._lock = threading.RLock()  # A signal handler may fork while its thread has the lock.
        self._margins: list[float] = []
        self._limit_ends: dict[Job, float] = {}  # The monotonic time at which each running job's time limit ends.
        self._fires_at = math.inf

    @contextmanager
    def enabled(self, margin: float) -> Iterator[None]:
        """Ends the process once the GIL has been stuck for `margin` seconds beyond all running jobs' time limits."""
        has_ended = threading.Event()
        self._margins.append(margin)
        try:
            spawn("gil-timer", lambda: self._postpone_until(has_ended))
            yield
        finally:
            has_ended.set()
            with self._lock:
                if margin in self._margins:  # A forked child has none.
                    self._margins.remove(margin)
                self._update()

    def on_time_limit(self, job: Job) -> None:
        """It must precede the handler, whose first statement may take the GIL."""
        self._limit_ends[job] = time.monotonic() + job._time_limit
        if self._margins:
            self._update()

    def on_handler_end(self, job: Job) -> None:
        """After the last job, the next tick cancels the timer, unless another job has started by then."""
        self._limit_ends.pop(job, None)
        if self._margins and self._limit_ends:
            self._update()

    def _postpone_until(self, has_ended: threading.Event) -> None:
        """Each tick proves that the GIL is not stuck."""
        while not has_ended.wait(_TICK):
            self._update()

    def _update(self) -> None:
        with self._lock:
            now = time.monotonic()
            last_end = max(self._limit_ends.copy().values(), default=math.inf)
            due = max(now, last_end) + max(self._margins, default=math.inf)
            if due - now > _LONGEST_TIMEOUT:
                self._cancel()
            elif not due <= self._fires_at <= due + 2 * _SLACK:
                self._set(due + _SLACK, now)

    def _set(self, fires_at: float, now: float) -> None:
        """One call replaces the old timer, because a handler could take the GIL between two calls."""
        try:
            faulthandler.dump_traceback_later(fires_at - now, exit=True, file=_error_descriptor())
            self._fires_at = fires_at
        except (RuntimeError, OSError):  # If no thread can start now, the next tick tries again.
            self._cancel()

    def _cancel(self) -> None:
        """A timer that only the application has set stays."""
        if self._fires_at != math.inf:
            faulthandler.cancel_dump_traceback_later()
            self._fires_at = math.inf

    def before_fork(self) -> None:
        """A child lacks the timer's thread, and would wait for it forever when it exits."""
        self._lock.acquire()
        self._cancel()

    def after_fork_in_parent(self) -> None:
        self._lock.release()
        self._update()

    def after_fork_in_child(self) -> None:
        self._lock = threading.RLock()
        self._margins.clear()
        self._limit_ends.clear()


def _error_descriptor() -> int:
    """An application may have replaced sys.stderr by an object without a file, or have no standard error at all."""
    for stream in (sys.stderr, sys.__stderr__):
        with suppress(Exception):
            if stream is not None and (descriptor := stream.fileno()) >= 0:
                return descriptor
    return _null_descriptor()


@cache
def _null_descriptor() -> int:
    return os.open(os.devnull, os.O_WRONLY)


GIL_TIMER = GilTimer()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=GIL_TIMER.before_fork,
        after_in_parent=GIL_TIMER.after_fork_in_parent,
        after_in_child=GIL_TIMER.after_fork_in_child,
    )
