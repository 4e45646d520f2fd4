"""Looks up, awaits, cancels and retries one job.

A handle, a status and the errors with a status share this module, because their public types refer to each other.
"""

import json
import math
from collections.abc import Callable, Sequence
from typing import Any

from .._producer.awaitables import awaitable
from .._values.errors import JobRefused, JobsError, _restore, checked
from .._values.fields import Duration, scheduled_stream, seconds
from .._values.job import Job
from .._values.job_output import decode_progress
from .._values.reference import Reference
from .history import FailedAttempt
from .job_record import RETRIABLE, JobRecord, JobState, check_states
from .job_store import CHANGED, UNCERTAIN, Verdict
from .recurring_jobs import RecurringJobs
from .remedies import REFUSALS
from .tracked_queue import TrackedQueue
from .wait import Wait


class JobStatus:
    """A job as it was at one moment. The state "unknown" says nothing about whether it has run.

    `progress` is that of the running attempt, and `error` the last failure of a dead or retrying job. What does not
    apply or is not known is None. A plain job has its message's ID.

    `started_at` and `worker` describe the latest attempt, `max_attempts` is an unfinished job's limit, and
    `last_progress` is a tracked job's last stored progress, from any attempt.
    """

    __slots__ = ("__dict__", "_job", "_record", "handle")  # Serializers that use vars() see only the plain values.

    def __init__(self, record: JobRecord, handle: "JobHandle") -> None:
        if record.state == "untracked":
            raise JobsError(f"{handle} has no status, because {REFUSALS['untracked']}")
        self._record = record
        self._job = Job(handle._queue.name, record.reference.id or "", record.stored, lambda: record.attempts)
        self._job._has_ended = True
        self._job._last_progress = lambda: decode_progress(record.last_progress)
        self.handle = handle
        self.id = record.reference.id
        self.key = record.reference.key or self._job.key
        self.state: JobState = record.state
        self.attempts = record.attempts
        self.progress: Any = decode_progress(record.progress)
        self.error = record.error
        self.submitted_at = record.submitted_at
        self.next_run = record.next_run
        self.ended_at = record.ended_at
        self.started_at = record.started_at
        self.worker = record.worker
        self.max_attempts = record.max_attempts
        self.last_progress: Any = decode_progress(record.last_progress)

    @property
    def type(self) -> str | None:
        """The name of its JobType."""
        self._require_full()
        return self._job.type

    @property
    def job(self) -> Job:
        """The job, for `text`, `json` and `JobType.payload`. It raises a JobsError if the fields are gone."""
        self._require_full()
        if self.state == "unknown":
            raise JobsError(f"{self.handle} is unknown, so it has no fields")
        if self._record.has_dropped_fields:
            cause = "they were too large to keep, or an operator has removed the job"
            raise JobsError(f"the fields of {self.handle} were dropped, because {cause}")
        return self._job

    @property
    def fields(self) -> dict[str, bytes]:
        return self.job.fields

    def result(self) -> Any:
        """Returns what the handler has passed to `set_result`, as a JSON value.

        It raises JobNotDone unless the job is done, and a JobsError if the result was not set, or was dropped.
        """
        try:
            return json.loads(self.result_text())
        except ValueError as error:
            raise JobsError(f"the result of {self.handle} is not JSON; read it with result_text()") from error

    def result_text(self) -> str:
        """Like `result`, but it returns the stored text, which need not be JSON if the handler is in Java."""
        self._require_done()
        self._require_full()
        result = self._record.result
        if result is None:
            raise JobsError(f"{self.handle} is done, but has no result; its handler must call job.set_result")
        if isinstance(result, int):
            remedy = "store a large result elsewhere, and set its address"
            raise JobsError(f"{self.handle} is done, but its result of {result} bytes was dropped; {remedy}")
        return result.decode(errors="replace")

    def _require_done(self) -> None:
        if self.state != "done":
            detail = "it may or may not have run" if self.state == "unknown" else self.error
            message = f"{self.handle} is not done, but {self.state}"
            raise JobNotDone(f"{message}: {detail}" if detail else message, self)

    def _require_full(self) -> None:
        if not self._record.is_full:
            raise JobsError("the status of a timeout has no type, fields or result; call handle.status() for them")

    def __repr__(self) -> str:
        return f"{self.handle} ({self.state})"


class _WithStatus(JobsError):
    def __reduce__(self) -> tuple[Any, ...]:
        """A status belongs to its client, so it can't follow the error to another process."""
        return _restore, (type(self), self.args), {**self.__dict__, "status": None}


class JobNotDone(_WithStatus):
    """A job has no result, because it is not done. Its `status` has the state, and a dead job's error."""

    def __init__(self, message: str, status: JobStatus) -> None:
        super().__init__(message, kind="other")
        self.status = status


class WaitTimeout(_WithStatus):
    """A wait has ended before its job. `status` is that of the last poll, or None if no poll was answered."""

    def __init__(self, message: str, status: JobStatus | None = None) -> None:
        super().__init__(message, kind="unavailable" if status is None else "other")
        self.status = status


class JobHandle:
    """Names one job, or a key's latest job. Each call keeps to the first job that it finds. It is thread-safe."""

    __slots__ = ("__dict__", "_added", "_producer", "_queue", "_reference")  # vars() must not lead to the password.

    def __init__(self, queue: TrackedQueue, reference: Reference, added: bool | None = None) -> None:
        self.key = reference.key
        self._queue = queue
        self._producer = queue._producer
        self._reference = reference
        self._added = added

    @property
    def id(self) -> str:
        """The ID that the handler sees as `job.id`, and that `Queue.job_by_id` takes."""
        job_id = self._reference.id
        if job_id is None:
            raise JobsError("a handle from queue.job(key) has no fixed ID; use status().id")
        return job_id

    @property
    def added(self) -> bool:
        """Whether the submission has added a job. It is False for a duplicate or a replacement."""
        if self._added is None:
            raise JobsError("only a handle from submit knows whether its job was added; use status().state")
        return self._added

    def status(self) -> JobStatus:
        """Asks the cluster for the job. If there is none, the state is "unknown". A recurring job is "scheduled"."""
        [record] = self._queue._job_store.find([self._reference], is_full=True)
        return status_of(self._queue, self._find_rule() if record.state == "untracked" else record)

    def failures(self) -> list[FailedAttempt]:
        """Lists the job's failed attempts, oldest first; see `Queue.failures`."""
        reference = self._find_latest().reference if self._reference.is_key else self._reference
        return self._queue._job_store.failures(reference)

    def wait(self, timeout: Duration | None = None) -> JobStatus:
        """Waits through any outage until the job is done.

        It raises JobNotDone if the job is dead, canceled or unknown, and WaitTimeout after the timeout. In a handler,
        it raises Canceled as `Job.sleep` does.
        """
        wait = self._new_wait(timeout)
        wait.block(self._queue._poller.add)
        return self._end_wait(wait)

    async def wait_async(self, timeout: Duration | None = None) -> JobStatus:
        """Like `wait`, but it takes no thread. Canceling its task ends the wait, and leaves the job."""
        wait = self._new_wait(timeout)
        await wait.suspend(self._queue._poller.add)
        return self._end_wait(wait)

    def cancel(self, *states: JobState) -> bool | None:
        """Cancels the job if it is in one of the states, by default scheduled, ready or retrying.

        It returns whether it has done so, or None if a reply was lost. It raises JobRefused for a running job, unless
        that state is given. With the state of an ended job, it deletes what is left of that.

        A key's handle also cancels the key's unfinished earlier jobs in those states, and returns True if it has
        canceled any job.
        """
        check_states(states)
        return self._change("canceled", lambda: self._cancel(states))

    def retry(self, *states: JobState) -> bool | None:
        """Makes a scheduled or retrying job due, or requeues a dead one. It returns and raises as `cancel` does.

        It adds one run of a recurring job, and returns False if the rule's overlap skips that.
        """
        check_states(states, RETRIABLE)
        return self._change("retried", lambda: self._retry(states))

    astatus = awaitable(status)
    afailures = awaitable(failures)
    acancel = awaitable(cancel)
    aretry = awaitable(retry)

    def _new_wait(self, timeout: Duration | None) -> Wait:
        if self._reference.key is None:
            raise JobsError(f"{self} is a plain job, which can't be awaited; add it with submit")
        return Wait(self._queue._job_store, self._reference, math.inf if timeout is None else seconds(timeout))

    def _end_wait(self, wait: Wait) -> JobStatus:
        final = wait.final_record()
        if final is None:
            raise self._timeout(wait)
        status = status_of(self._queue, final)
        status._require_done()
        return status

    def _timeout(self, wait: Wait) -> WaitTimeout:
        status = None if wait.record is None else status_of(self._queue, wait.record)
        state = "no poll was answered" if status is None else f"the job was {status.state}"
        outage = "" if wait.outage is None else f"; the last error was: {wait.outage}"
        if status is None and wait.outage is None:
            outage = "; the leader is silent, or this client has too many waits"
        return WaitTimeout(f"the wait for {self} has timed out, and {state}{outage}{wait.store.timeout_advice}", status)

    def _change(self, participle: str, action: Callable[[], Verdict]) -> bool | None:
        verdict = checked(self._producer.calls.track(action))
        if verdict in REFUSALS:
            raise JobRefused(f"{self} can't be {participle}, because {REFUSALS[verdict]}", verdict)
        return None if verdict == UNCERTAIN else verdict == CHANGED

    def _cancel(self, states: Sequence[JobState]) -> Verdict:
        store = self._queue._job_store
        if not self._reference.is_key:
            return store.cancel([self._reference], states)[0]
        [latest] = store.find([self._reference], is_full=False)
        if latest.state == "untracked":
            return latest.state
        if latest.state == "unknown":
            store.refuse_plain_id(str(self._reference.key))
        if latest.reference.name != self._reference.name:  # The key was a job's ID.
            return store.cancel([latest.reference], states)[0]
        return store.cancel_with_earlier(latest.reference, states)

    def _retry(self, states: Sequence[JobState]) -> Verdict:
        store = self._queue._job_store
        if not self._reference.is_key:
            [verdict] = store.retry([self._reference], states)
            return RecurringJobs(store).run(self._reference, states) if verdict == "recurring" else verdict
        latest = self._find_latest()
        if latest.state == "untracked":
            return RecurringJobs(store).run_by_key(self._reference, states)
        return store.retry([latest.reference], states)[0] if latest.reference.is_id else latest.state

    def _find_latest(self) -> JobRecord:
        """A key's handle then acts by ID, because a repeat by key could reach the job's successor."""
        [record] = self._queue._job_store.find([self._reference], is_full=False)
        _warn_of_id_as_key(self._queue, record)
        return record

    def _find_rule(self) -> JobRecord:
        try:
            return RecurringJobs(self._queue._job_store).find(self._reference)
        except JobsError as error:
            if error.kind != "forbidden":
                raise
            remedy = f"grant read={scheduled_stream(self._queue.name)} for the status of a recurring job"
            raise JobsError(f"{self} has no status, because {REFUSALS['untracked']}, or {remedy}") from error

    def __repr__(self) -> str:
        return f"job {self._reference} of {self._queue.name!r}"


def status_of(queue: TrackedQueue, record: JobRecord) -> JobStatus:
    _warn_of_id_as_key(queue, record)
    return JobStatus(record, JobHandle(queue, record.reference))


def _warn_of_id_as_key(queue: TrackedQueue, record: JobRecord) -> None:
    if record.state == "unknown" and record.reference.is_key:
        queue._producer.warnings.on_unknown_key(queue.name, str(record.reference.key))
