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

from .._tracked.history import FailedAttempt
from .._tracked.job_handle import JobStatus
from .._values.errors import JobsError, Reject
from .._values.job import Job
from .._values.reasons import CUT_MARK, MAX_DETAIL_BYTES

UNKNOWN_WORKER = "unknown"

_UNKNOWN_ERROR = "builtins.Exception"
_TIMED_OUT = "has timed out, or its worker has died"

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
    """Below feature level 12, only the last attempt's start, worker and error are known."""
    run = _last_run(status)
    earlier = _earlier_runs(status)
    last_attempted_at = _start_of(run)
    finished_at = _in_django_zone(status.ended_at)
    if last_attempted_at and finished_at:
        finished_at = max(last_attempted_at, finished_at)  # They come from different clocks.
    worker_ids = [earlier.get(number, {}).get("worker", UNKNOWN_WORKER) for number in range(1, status.attempts + 1)]
    if "worker" in run:
        worker_ids[-1:] = [run["worker"]]
    result = replace(
        enqueued,
        status=_STATUSES.get(status.state, TaskResultStatus.READY),
        enqueued_at=enqueued.enqueued_at or _in_django_zone(status.submitted_at),
        started_at=next(filter(None, map(_start_of, earlier.values())), last_attempted_at),
        last_attempted_at=last_attempted_at,
        finished_at=finished_at,
        worker_ids=worker_ids,
        errors=[*map(_error_of, earlier.values()), *_last_errors(status, run)],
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


def _earlier_runs(status: JobStatus) -> dict[int, dict[str, Any]]:
    """Returns the failed attempts before the last one, by their number. Those before a requeuing do not count."""
    if status.attempts < 2 or (status.worker is None and status.max_attempts is None):
        return {}  # Only a status at feature level 12 has one of these.
    failures = {each.attempt: each for each in status.handle.failures() if each.attempt < status.attempts}
    return {number: _run_of_failure(failures[number]) for number in sorted(failures)}


def _run_of_failure(failure: FailedAttempt) -> dict[str, Any]:
    if details := _FAILURE.match(failure.error or ""):
        return details.groupdict()
    started_at = _in_django_zone(failure.started_at)
    run = {"path": _UNKNOWN_ERROR, "worker": failure.worker, "traceback": failure.error or f"the attempt {_TIMED_OUT}"}
    return run if started_at is None else {**run, "started_at": started_at.isoformat()}


def _start_of(run: dict[str, Any]) -> datetime | None:
    return datetime.fromisoformat(run["started_at"]) if "started_at" in run else None


def _error_of(run: dict[str, Any]) -> TaskError:
    return TaskError(exception_class_path=run["path"], traceback=run["traceback"])


def _last_errors(status: JobStatus, run: dict[str, Any]) -> list[TaskError]:
    if "traceback" in run:
        return [_error_of(run)]
    if status.state == "canceled":
        return [TaskError(exception_class_path="quorumlog.Canceled", traceback="the task was canceled")]
    if status.state == "dead" or status.error:
        reason = status.error or f"the last attempt {_TIMED_OUT}"
        return [TaskError(exception_class_path=_UNKNOWN_ERROR, traceback=reason)]
    return []


def _in_django_zone(time: datetime | None) -> datetime | None:
    return time if time is None or settings.USE_TZ else timezone.make_naive(time, timezone.get_default_timezone())
