"""Stores what Django wants to know of a tracked task's run, and reads it back.

The progress has the run's start and worker, the result also has the return value, and a failure's reason the traceback.
"""

import re
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.conf import settings
from django.tasks import TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.utils import timezone
from django.utils.json import normalize_json

from .._tracked.job_handle import JobStatus
from .._values.errors import JobsError, Reject
from .._values.job import Job
from .._values.reasons import CUT_MARK, MAX_DETAIL_BYTES

UNKNOWN_WORKER = "unknown"

_FAILURE = re.compile(
    r"(?s)[^\n]*\n(?P<path>\S+) on (?P<worker>\S+), started at (?P<started_at>[\d-]{10}T\S+)\n(?P<traceback>.*)"
)
_STATUSES = {
    "running": TaskResultStatus.RUNNING,
    "done": TaskResultStatus.SUCCESSFUL,
    "dead": TaskResultStatus.FAILED,
    "canceled": TaskResultStatus.FAILED,
}


class UnusableValue(Reject):
    """A return value can't be stored. Another attempt would only repeat finished work."""


class TrackedResult(TaskResult):  # type: ignore[misc]
    __slots__ = ()

    @property
    def return_value(self) -> Any:
        """It raises a JobsError if the value was dropped, so that this can't be taken for None."""
        value = super().return_value
        if isinstance(value, JobsError):
            raise value
        return value


def store_start(job: Job, running: TaskResult) -> None:
    job.set_progress(_run_of(running))


def store_value(job: Job, running: TaskResult, value: object) -> None:
    try:
        job.set_result({**_run_of(running), "return_value": normalize_json(value)})
    except Exception as error:
        raise UnusableValue(f"the task has run, but its return value has no form in JSON: {error}") from error


def store_error(job: Job, running: TaskResult, error: TaskError) -> None:
    heading = "{path} on {worker}, started at {started_at}\n".format(
        path=error.exception_class_path, **_run_of(running)
    )
    job._failure_details = heading + _end_of(error.traceback, MAX_DETAIL_BYTES - len(heading.encode()))


def _end_of(text: str, max_bytes: int) -> str:
    encoded = text.encode(errors="replace")
    if len(encoded) <= max_bytes:
        return encoded.decode()
    return CUT_MARK + encoded[len(encoded) - max_bytes + len(CUT_MARK) :].decode(errors="ignore")


def _run_of(running: TaskResult) -> dict[str, str]:
    return {"started_at": running.started_at.isoformat(), "worker": running.worker_ids[-1]}


def with_status(enqueued: TaskResult, status: JobStatus) -> TaskResult:
    """Only the last attempt's start, worker and error are known."""
    run = _last_run(status)
    started_at = datetime.fromisoformat(run["started_at"]) if "started_at" in run else None
    finished_at = _in_django_zone(status.ended_at)
    if started_at and finished_at:
        finished_at = max(started_at, finished_at)  # They come from different clocks.
    worker_ids = [UNKNOWN_WORKER] * status.attempts
    if "worker" in run:
        worker_ids[-1:] = [run["worker"]]
    result = replace(
        enqueued,
        status=_STATUSES.get(status.state, TaskResultStatus.READY),
        enqueued_at=enqueued.enqueued_at or _in_django_zone(status.submitted_at),
        started_at=started_at,
        last_attempted_at=started_at,
        finished_at=finished_at,
        worker_ids=worker_ids,
        errors=_errors(status, run),
    )
    object.__setattr__(result, "_return_value", run.get("return_value"))
    return result


def _last_run(status: JobStatus) -> dict[str, Any]:
    if status.state == "done":
        try:
            return dict(status.result())
        except JobsError as error:
            return {"return_value": error}
    if failure := _FAILURE.match(status.error or ""):
        return failure.groupdict()
    return status.progress if isinstance(status.progress, dict) else {}


def _errors(status: JobStatus, run: dict[str, Any]) -> list[TaskError]:
    if "traceback" in run:
        return [TaskError(exception_class_path=run["path"], traceback=run["traceback"])]
    if status.state == "canceled":
        return [TaskError(exception_class_path="quorumlog.Canceled", traceback="the task was canceled")]
    if status.state == "dead" or status.error:
        reason = status.error or "the last attempt has timed out, or its worker has died"
        return [TaskError(exception_class_path="builtins.Exception", traceback=reason)]
    return []


def _in_django_zone(time: datetime | None) -> datetime | None:
    return time if time is None or settings.USE_TZ else timezone.make_naive(time, timezone.get_default_timezone())
