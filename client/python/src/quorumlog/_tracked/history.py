"""Reads the records of a job's failed attempts."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .._connection.link import Link
from .._setup.setup import Setup
from .._values.errors import JobsError
from .._values.fields import as_map
from .._values.job import utc
from .._values.reference import Reference
from .job_record import optional_text, optional_time
from .remedies import not_tracked, with_remedy


@dataclass(frozen=True, kw_only=True)
class FailedAttempt:
    """One failed attempt of a job. `started_at` is None if the leader has changed during the attempt.

    An attempt that has `timed_out`, as after a crash, has no `error` and no `stack`. A stack has the class names and
    the frames of the error and its causes, but not their messages. A report may have none.
    """

    attempt: int
    worker: str
    ended_at: datetime
    started_at: datetime | None = None
    timed_out: bool = False
    error: str | None = None
    error_class: str | None = None
    stack: str | None = None


def error_class_of(stack: str | None) -> str | None:
    return stack.partition("\n")[0] if stack else None


def parse_job_id(job_id: object) -> Reference | str:
    """Returns a plain job's ID as it is."""
    if isinstance(job_id, str):
        if re.fullmatch("[0-9]+-[0-9]+", job_id):
            return job_id
        if tracked := Reference("key", job_id.encode()).as_id():
            return tracked
    raise ValueError(f"{job_id!r:.80} is not the ID of a job; pass job.id, or use job(key).failures()")


class History:
    def __init__(self, queue: str, group: str | None, link: Link, setup: Setup) -> None:
        self._queue = queue
        self._group = group
        self._link = link
        self._setup = setup

    def failures(self, job: Reference | str) -> list[FailedAttempt]:
        try:
            return [_parse(reply) for reply in self._link.retry(lambda: self._read(job))]
        except JobsError as error:
            if error.kind == "forbidden":
                raise with_remedy(error, self._queue, "read") from error
            raise

    def _read(self, job: Reference | str) -> Any:
        self._setup.checked(self._queue, False)
        if isinstance(job, str):
            group = self._group or self._tracking_group() or self._setup.group(self._queue, None)
            return self._link.call("XINFO", "FAILURES", self._queue, group, job)
        tracking_group = self._tracking_group()
        if tracking_group is None:
            raise not_tracked(self._queue)
        return self._link.call("XINFO", "FAILURES", self._queue, tracking_group, bytes(job))

    def _tracking_group(self) -> bytes | None:
        """The remembered settings would not do, because another process may have just turned tracking on."""
        return as_map(self._link.call("XINFO", "CONFIG", self._queue)).get("jobs-group")


def _parse(reply: Sequence[Any]) -> FailedAttempt:
    values = as_map(reply)
    stack = optional_text(values.get("stack"))
    return FailedAttempt(
        attempt=values["attempt"],
        worker=optional_text(values.get("worker")) or "",
        started_at=optional_time(values.get("started")),
        ended_at=utc(values["ended"]),
        timed_out=bool(values.get("timed-out")),
        error=optional_text(values.get("error")),
        error_class=error_class_of(stack),
        stack=stack,
    )
