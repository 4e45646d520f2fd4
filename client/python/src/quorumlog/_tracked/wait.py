"""One call's wait for the end of a job."""

import asyncio
import copy
import math
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from .._values.errors import is_retriable
from .._values.middleware import running_job
from .._values.reference import Reference
from .job_record import UNFINISHED, JobRecord
from .job_store import JobStore

_SHORTEST_PAUSE = 0.01
_LONGEST_PAUSE = 1
_PAUSE_PER_SECOND_WAITED = 0.1
_LAST_ANSWER = 1  # The poll at the deadline gets so many seconds.
_CANCELLATION_CHECK = 0.1


class Wait:
    """The caller watches its own timeout, because a silent leader can block the poller.

    It uses no Future or Event, because an exception from a signal handler can leave their locks held.
    """

    def __init__(self, store: JobStore, reference: Reference, timeout: float) -> None:
        self.store = store
        self.reference = reference
        self.record: JobRecord | None = None  # That of the last poll that was answered.
        self.outage: Exception | None = None
        self._started = time.monotonic()
        self.deadline = self._started + min(max(0, timeout), store.longest_wait)
        self._polled_at = self._started
        self.pause = _SHORTEST_PAUSE
        self._ends: list[JobRecord | Exception | None] = []  # Only the first counts.
        self._wake: Callable[[], object] = lambda: None

    # The caller's side.

    def block(self, start: Callable[["Wait"], None]) -> None:
        job = running_job.get()
        step = _LONGEST_PAUSE if job is None else _CANCELLATION_CHECK
        asleep = threading.Lock()
        asleep.acquire()
        self._wake = asleep.release
        try:
            start(self)
            while not self.has_ended() and (time_left := self._time_left()) > 0:
                if job is not None and not job._has_ended:
                    job.sleep()
                asleep.acquire(timeout=min(step, time_left))
        finally:
            self._ends.append(None)

    async def suspend(self, start: Callable[["Wait"], None]) -> None:
        loop = asyncio.get_running_loop()
        asleep = loop.create_future()
        self._wake = lambda: loop.call_soon_threadsafe(asleep.cancel)
        try:
            start(self)
            await asyncio.wait([asleep], timeout=None if self.deadline == math.inf else self._time_left())
        finally:
            self._ends.append(None)

    def _time_left(self) -> float:
        return self.deadline + _LAST_ANSWER - time.monotonic()

    def final_record(self) -> JobRecord | None:
        """Returns None after a timeout."""
        result = self._ends[0]
        if isinstance(result, Exception):
            raise copy.copy(result)  # One error for many callers would collect all their tracebacks.
        return result

    # The poller's side.

    def on_record(self, record: JobRecord) -> None:
        self.reference = record.reference
        self.record = record
        self.outage = None
        if record.is_full and record.state not in UNFINISHED:
            self.end(record)

    def on_error(self, error: Exception) -> None:
        if is_retriable(error):
            self.outage = error
        else:
            self.end(error)

    def needs_full_record(self) -> bool:
        has_job_ended = self.record is not None and self.record.state not in UNFINISHED
        return has_job_ended and self.outage is None and not self.has_ended()

    def next_poll(self, polled_at: float) -> float:
        """Returns when it is due again, and ends it if that was its last poll."""
        if polled_at >= self.deadline:
            self.end(None)
        pause = (polled_at - self._started) * _PAUSE_PER_SECOND_WAITED
        self._polled_at = polled_at
        self.pause = min(max(_SHORTEST_PAUSE, pause), _LONGEST_PAUSE)
        return min(self.deadline, polled_at + self.pause)

    def urgency(self, now: float) -> float:
        """A backlog stretches all pauses by one factor, so that a new wait stays fast."""
        return (now - self._polled_at) / self.pause

    def has_ended(self) -> bool:
        return bool(self._ends)

    def end(self, result: JobRecord | Exception | None) -> None:
        self._ends.append(result)
        with suppress(RuntimeError):  # The caller is awake already, or its event loop is closed.
            self._wake()
