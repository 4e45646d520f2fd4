"""What a handler and a listener get."""

import inspect
import json
import math
import os
import re
import threading
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, nullcontext
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Literal, Protocol

from .._death import Death
from .._retry_policy import RetryPolicy
from .cancellation import CancellationEvent, CancelReason
from .errors import Canceled
from .fields import KEY, TIME, TYPE, Duration, Fields, NewJob, encode, seconds, time_text
from .follow_ups import FollowUps
from .job_output import JobOutput, encode_json
from .own_thread import in_own_thread
from .reasons import is_caused_by

Outcome = Literal["done", "failed", "postponed", "rejected", "lost", "unknown"]
Handler = Callable[["Job"], object]


class AttemptOptions(Protocol):
    """The options of a worker or a route, which choose an attempt's retry policy and time limit."""

    owner: str

    def retry_of(self, job: "Job") -> RetryPolicy | None: ...

    def time_limit_of(self, job: "Job") -> float | None: ...


class _SendChain(Protocol):
    """The middleware that a follow-up job passes."""

    def send(self, queue: str, fields: Fields, action: Callable[[dict[str, bytes]], None]) -> None: ...


def shown_type(name: str) -> str:
    """Returns the start of a type for a message, because a sender can choose any length."""
    return name[:200]


def check_handler(handler: object) -> None:
    if inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise TypeError("a handler must not be a generator, because calling one runs nothing; remove its yield")


class Job:
    """One run of a job.

    `fields` has its fields as bytes, and `key` its key from schedule or submit. `canceled` is set when the handler
    should stop, and `cancel_reason` says why. A handler that has seen either, or has caught its cancellation, has not
    finished its job even if it returns.
    """

    # For a test, these have what was last passed to `set_result` and `set_progress`.
    result: Any = None
    progress: Any = None

    death: Death | None = None  # Only a job in on_dead has it.

    _has_returned_early = False  # Whether its handler has noticed its cancellation, and returned.
    _last_progress: Callable[[], object] | None = None  # The run of a tracked job sets this.

    # The dispatcher sets these.
    _retry: RetryPolicy | None = None
    _time_limit = math.inf
    _queue_attempts = math.inf
    _chosen_options: AttemptOptions | None = None
    _on_route: Callable[["Job", AttemptOptions], None] | None = None

    def __init__(
        self, queue: str, job_id: str, stored: dict[str, bytes], attempt: Callable[[], int], serial: str | None = None
    ) -> None:
        self.queue = queue
        self.fields = {name: value for name, value in stored.items() if name not in (TIME, KEY)}
        self.key = stored[KEY].decode(errors="replace") if KEY in stored else None
        self.id = job_id if serial is None else f"{serial}:{self.key}"
        self._output = None if serial is None else JobOutput(repr(self))
        self._cancellation = CancellationEvent()
        self.canceled: threading.Event = self._cancellation
        self._time = stored.get(TIME, b"").decode(errors="replace")
        self._attempt = attempt
        self._follow_ups = FollowUps()
        self._has_ended = False
        self._handler_pid: int | None = None
        self._is_unhandled = False  # Whether its type has no handler, or its payload could not be decoded.
        self._json_error: Exception | None = None  # The handler may recover from it.
        self._failure_details: str | None = None  # Django adds these to the reason.
        self._chain: _SendChain | None = None
        self._async_scope: Callable[[], AbstractAsyncContextManager[None]] = nullcontext  # It wraps an async handler.

    @staticmethod
    def of(fields: Fields, attempt: int = 1, *, is_last_attempt: bool = False) -> "Job":
        """Returns a job with which a test can call a handler without a cluster.

        Its `last_progress` returns what was last passed to `set_progress`.
        """
        job = Job("test", "0-1", encode(fields), lambda: attempt)
        job._last_progress = lambda: job.progress
        if is_last_attempt:
            job._queue_attempts = attempt
        return job

    @staticmethod
    def dead(
        fields: Fields, *, queue: str = "test", id: str = "0-1", attempts: int = 1, reason: str | None = None
    ) -> "DeadJob":
        """Returns a job with which a test can call on_dead."""
        return DeadJob(Death(queue, id, attempts, reason), encode(fields), lambda: 1, None)

    def text(self, field: str) -> str:
        """Returns a field as UTF-8."""
        return self.fields[field].decode()

    def json(self) -> Any:
        """Returns the payload of `as_json`."""
        try:
            return json.loads(self.fields["data"])
        except Exception as error:
            self._json_error = error
            raise

    @property
    def type(self) -> str | None:
        """The name of its JobType."""
        return self.fields[TYPE].decode(errors="replace") if TYPE in self.fields else None

    @property
    def due_at(self) -> datetime | None:
        """The time for which it was scheduled."""
        return utc(int(self._time)) if re.fullmatch(r"\d{13,14}", self._time) else None

    def attempt(self) -> int:
        """Asks the cluster for the number of this attempt, which counts from 1. It is 0 if the job is not pending."""
        return self._attempt()

    async def aattempt(self) -> int:
        """Like `attempt`, but it does not block the event loop."""
        return await in_own_thread(self.attempt)

    def is_last_attempt(self) -> bool:
        """Asks the cluster whether a failure now would be final, by the retry policy or by the queue's attempts."""
        attempt = self.attempt()
        return attempt >= self._queue_attempts or (self._retry is not None and self._retry._is_exhausted(attempt))

    async def ais_last_attempt(self) -> bool:
        """Like `is_last_attempt`, but it does not block the event loop."""
        return await in_own_thread(self.is_last_attempt)

    def _is_unreadable(self, error: BaseException) -> bool:
        """Whether the attempt has failed because the job's type or payload does not fit this worker."""
        return self._is_unhandled or (self._json_error is not None and is_caused_by(error, self._json_error))

    @property
    def cancel_reason(self) -> CancelReason | None:
        """Why the handler should stop, or None.

        The worker is `closing`, the `time-limit` is over, the job is `lost` because it was canceled or taken over, or
        it has `expired` because the worker could not renew it.
        """
        return self._cancellation.notice()

    def sleep(self, duration: Duration = 0) -> None:
        """Waits, and raises Canceled once the run is canceled. A long handler should call this now and then."""
        if self.canceled.wait(seconds(duration)):
            raise Canceled(f"{self} is canceled")

    def set_result(self, value: object) -> None:
        """Sets what `JobStatus.result` returns once the job is done. A plain job ignores it.

        It is stored as JSON, like the payload of a JobType. Above 64 KiB, it is dropped with a warning.
        """
        if self._has_ended:
            raise RuntimeError(f"the handler of {self} has ended, so it can't set a result")
        if self._handler_pid not in (None, os.getpid()):
            raise RuntimeError(f"a child process can't set the result of {self}; set it in the handler's process")
        encoded = encode_json("the result", value)
        self.result = value
        if self._output is not None:
            self._output.set_result(encoded)

    def set_progress(self, value: object) -> None:
        """Sets `JobStatus.progress` without blocking. A plain job ignores it.

        It is sent as JSON, at most once per second, and before a failure or a release is reported. Above 256 bytes, it
        is skipped with a warning.
        """
        encoded = encode_json("the progress", value)
        self.progress = value
        if self._output is not None:
            self._output.set_progress(encoded)

    def last_progress(self) -> Any:
        """Asks the cluster for a tracked job's last stored progress, from any attempt.

        It is None if there is none. After a crash, it can be older than the last `set_progress`.
        """
        return None if self._last_progress is None else self._last_progress()

    async def alast_progress(self) -> Any:
        """Like `last_progress`, but it does not block the event loop."""
        return await in_own_thread(self.last_progress)

    def follow_up(self, queue: str, fields: Fields, *, delay: Duration | None = None) -> None:
        """Adds a job if the handler returns. That is atomic with finishing this job, so it happens once.

        It raises a JobsError beyond 19,999 follow-ups or 10 MiB.
        """
        if self._has_ended:
            raise RuntimeError(f"the handler of {self} has ended, so it can't add a follow-up job")
        if self._handler_pid not in (None, os.getpid()):
            raise RuntimeError(f"a child process can't add a follow-up to {self}; add it in the handler's process")
        if not isinstance(queue, str):
            raise TypeError("a follow-up job needs the name of its queue")
        time = None if delay is None else time_text(delay)

        def add(encoded: dict[str, bytes]) -> None:
            self._follow_ups.add(NewJob(queue, encoded, time))

        if self._chain is None:
            add(encode(fields))
        else:
            self._chain.send(queue, fields, add)

    @property
    def follow_ups(self) -> list["Job"]:
        """The follow-up jobs so far, for a test."""
        return [Job(job.queue, "0-1", job.fields, lambda: 1) for job in self._follow_ups.jobs]

    def __repr__(self) -> str:
        return f"job {self.id} of {self.queue!r}"


class DeadJob(Job):
    """What on_dead gets: the job as its handler had it, and its `death`. Its attempts are the calls of on_dead."""

    death: Death

    def __init__(self, death: Death, stored: dict[str, bytes], attempt: Callable[[], int], serial: str | None) -> None:
        super().__init__(death.queue, death.id, stored, attempt, serial)
        self.death = death
        self._output = None

    def __repr__(self) -> str:
        return "dead " + super().__repr__()


@dataclass(frozen=True)
class JobResult:
    """How a run has ended, and how many seconds its handler took.

    For a lost job, no report had any effect. The outcome is unknown if the handler has done its work, but the cluster
    has not confirmed that, so the job may run again.
    """

    job: Job
    outcome: Outcome
    duration: float
    error: BaseException | None


@dataclass(frozen=True)
class ScheduledJob:
    """A job that waits for its time. It has no next run if the cluster can't move it, and a rule if it recurs."""

    job: Job
    next_run: datetime | None
    rule: str | None  # This lacks the overlap.
    skipped_runs: int = 0  # How many runs a recurring job has skipped since it last added one.


def utc(unix_ms: int) -> datetime:
    return datetime.fromtimestamp(unix_ms / 1000, timezone.utc)
