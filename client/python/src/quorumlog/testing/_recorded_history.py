"""Keeps the failed attempts and the last progress of one queue's jobs, for the test client."""

from collections import deque
from datetime import datetime

from .._tracked.history import FailedAttempt, error_class_of
from .._tracked.job_record import JobRecord
from .._values.reference import Reference
from .._worker.report import Report

_MAX_FAILURES = 20


class RecordedHistory:
    """Its caller holds a lock."""

    def __init__(self) -> None:
        self.progress: dict[Reference, bytes] = {}  # That of the attempts that have ended.
        self._failures: dict[Reference, deque[FailedAttempt]] = {}

    def add_failure(self, running: JobRecord, report: Report, now: datetime) -> None:
        failure = FailedAttempt(
            attempt=running.attempts,
            worker=running.worker or "",
            started_at=running.started_at,
            ended_at=now,
            error=report.reason,
            error_class=error_class_of(report.stack),
            stack=report.stack,
        )
        self._failures.setdefault(running.reference, deque(maxlen=_MAX_FAILURES)).append(failure)

    def failures(self, job: Reference) -> list[FailedAttempt]:
        return list(self._failures.get(job, ()))

    def share(self, job: Reference, successor: Reference) -> None:
        """A plain job gets another reference when it dies, and when it is requeued."""
        if job in self._failures:
            self._failures[successor] = self._failures[job].copy()

    def forget(self, job: Reference) -> None:
        self.progress.pop(job, None)
        self._failures.pop(job, None)
