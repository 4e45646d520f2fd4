"""A job as it was at one moment."""

import json
from typing import TYPE_CHECKING, Any

from .._values.errors import JobNotDone, JobsError
from .._values.job import Job
from .job_record import JobRecord, JobState
from .remedies import REFUSALS

if TYPE_CHECKING:
    from .job_handle import JobHandle


class JobStatus:
    """A job as it was at one moment. The state "unknown" says nothing about whether it has run.

    `progress` is that of the running attempt, and `error` the last failure of a dead or retrying job. What does not
    apply or is not known is None. A plain job has its message's ID.
    """

    __slots__ = ("__dict__", "_job", "_record", "handle")  # Serializers that use vars() see only the plain values.

    def __init__(self, record: JobRecord, handle: "JobHandle") -> None:
        if record.state == "untracked":
            raise JobsError(f"{handle} has no status, because {REFUSALS['untracked']}")
        self._record = record
        self._job = Job(handle._queue.name, record.reference.id or "", record.stored, lambda: record.attempts)
        self._job._has_ended = True
        self.handle = handle
        self.id = record.reference.id
        self.key = record.reference.key or self._job.key
        self.state: JobState = record.state
        self.attempts = record.attempts
        self.progress: Any = None if record.progress is None else _json_or_text(record.progress)
        self.error = record.error
        self.submitted_at = record.submitted_at
        self.next_run = record.next_run
        self.ended_at = record.ended_at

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


def _json_or_text(value: bytes) -> Any:
    text = value.decode(errors="replace")
    try:
        return json.loads(text)
    except ValueError:
        return text
