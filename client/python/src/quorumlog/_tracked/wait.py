"""One call's wait for the end of a job."""

import asyncio
import concurrent.futures
import copy
import math
import time
from contextlib import suppress

from .._errors import is_retriable
from .._middleware import running_job
from .job_record import UNFINISHED, JobRecord
from .job_store import JobStore
from .reference import Reference

_SHORTEST_PAUSE = 0.01
_LONGEST_PAUSE = 1
_PAUSE_PER_SECOND_WAITED = 0.1
_LAST_ANSWER = 1  # The poll at the deadline gets so many seconds.
_CANCELLATION_CHECK = 0.1


class Wait:
    """The caller watches its own timeout, because a silent leader can block the poller."""

    def __init__(self, store: JobStore, reference: Reference, timeout: float) -> None:
        self.store = store
        self.reference = reference
        self.record: JobRecord | None = None  # That of the last poll that was answered.
        self.outage: Exception | None = None
        self._started = time.monotonic()
        self._deadline = self._started + min(max(0, timeout), store.longest_wait)
        self._end: concurrent.futures.Future[JobRecord | Exception | None] = concurrent.futures.Future()

    # The caller's side.

    def block(self) -> None:
        job = running_job.get()
        step = _LONGEST_PAUSE if job is None else _CANCELLATION_CHECK
        try:
            while not self.has_ended() and self._time_left() > 0:
                if job is not None and not job._has_ended:
                    job.sleep()
                concurrent.futures.wait([self._end], min(step, self._time_left()))
        finally:
            self.end(None)

    async def suspend(self) -> None:
        timeout = None if self._deadline == math.inf else self._time_left()
        try:
            await asyncio.wait([asyncio.wrap_future(self._end)], timeout=timeout)
        finally:
            self.end(None)

    def _time_left(self) -> float:
        return self._deadline + _LAST_ANSWER - time.monotonic()

    def final_record(self) -> JobRecord | None:
        """Returns None after a timeout."""
        result = self._end.result()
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
        if polled_at >= self._deadline:
            self.end(None)
        pause = (polled_at - self._started) * _PAUSE_PER_SECOND_WAITED
        return min(self._deadline, polled_at + min(max(_SHORTEST_PAUSE, pause), _LONGEST_PAUSE))

    def has_ended(self) -> bool:
        return self._end.done()

    def end(self, result: JobRecord | Exception | None) -> None:
        """Only the first end counts."""
        with suppress(concurrent.futures.InvalidStateError):
            self._end.set_result(result)
