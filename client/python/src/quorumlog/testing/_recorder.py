"""Stands in for the cluster. The test client, its queues and its workers share one recorder."""

import threading
from collections import defaultdict, deque
from collections.abc import Sequence
from datetime import datetime, timedelta, timezone

from .._connection.link import Link
from .._setup.options import Options, with_defaults
from .._setup.setup import Policy, policy_of
from .._tracked.remedies import not_tracked
from .._tracked.submission import NewTrackedJob
from .._values.errors import ErrorKind, JobsError, send_error
from .._values.fields import DEAD_SUFFIX, NewJob
from .._values.job import Job
from .._values.reasons import describe, with_details
from .._values.stacks import stack_of
from .._worker.report import Report
from ._declarations import has_strict_order, redeclared
from ._recording import RecordedJob
from ._tracked_recording import TrackedRecording


class Recorder:
    """A caller must hold the lock while it uses a recording."""

    def __init__(self, link: Link) -> None:
        self.lock = threading.RLock()
        self.tracked_queues: set[str] = set()
        self.ordered_queues: set[str] = set()
        self._link = link
        self._recordings: defaultdict[str, TrackedRecording] = defaultdict(TrackedRecording)
        self._options: dict[str, Options] = {}
        self._capped: set[str] = set()  # The queues that were declared with attempts.
        self._failures: deque[ErrorKind] = deque()
        self._planned_timeouts = 0
        self._skipped_time = timedelta()

    def declare(self, name: str, group: str | None, options: Options) -> None:
        if name in self._options:
            stored = redeclared(name, self._options[name], options)
        else:
            stored = with_defaults({**options, "group": group or "workers"})
        self._options[name] = stored
        self.trim_dead(name)
        if "maxdeliver" in options:
            self._capped.add(name)
        if "tracked" in options:
            self.tracked_queues.add(name)
        if "orderby" in stored or has_strict_order(stored):
            self.ordered_queues.add(name)

    def allow_attempts(self, queue: str, attempts: int) -> None:
        if attempts > self.policy(queue).attempts and queue not in self._capped:
            self._options[queue] = {**self._options_of(queue), "maxdeliver": attempts}

    def trim_dead(self, queue: str) -> None:
        with self.lock:
            if (kept := self._options_of(queue).get("keeplast")) is not None:
                self.recording(queue).trim_dead(int(kept), self.now())

    def policy(self, queue: str) -> Policy:
        options = self._options_of(queue)
        return policy_of(queue, str(options["group"]), {**options, "deadletter": queue + DEAD_SUFFIX})

    def _options_of(self, queue: str) -> Options:
        return self._options.get(queue) or with_defaults({"group": "workers"})

    def recording(self, queue: str) -> TrackedRecording:
        return self._recordings[queue]

    def recorded(self, queue: str) -> list[RecordedJob]:
        with self.lock:
            return list(self.recording(queue).jobs.values())

    def now(self) -> datetime:
        return datetime.now(timezone.utc) + self._skipped_time

    def reset_clock(self) -> None:
        self._skipped_time = timedelta()

    def plan_failure(self, kind: ErrorKind) -> None:
        self._failures.append(kind)

    def plan_timeout(self) -> None:
        with self.lock:
            self._planned_timeouts += 1

    def take_planned_timeout(self) -> bool:
        with self.lock:
            is_planned = self._planned_timeouts > 0
            self._planned_timeouts = max(0, self._planned_timeouts - 1)
            return is_planned

    def clear(self) -> None:
        with self.lock:
            self._recordings.clear()
            self._failures.clear()
            self._planned_timeouts = 0

    def require_open(self) -> None:
        if self._link._is_closed:
            raise JobsError("the client is closed", kind="closed")

    def require_tracked(self, queue: str) -> None:
        if queue not in self.tracked_queues:
            raise not_tracked(queue)

    def record(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        with self.lock:
            return [self.recording(job.queue).add(job, self.now(), deduplication_id) for job in jobs]

    def send(self, jobs: Sequence[NewJob], deduplication_id: str | None) -> list[str]:
        with self.lock:
            try:
                self._check_send(jobs)
            except JobsError as error:
                raise send_error(error, [], 0) from error
            return self.record(jobs, deduplication_id)

    def _check_send(self, jobs: Sequence[NewJob]) -> None:
        self.require_open()
        if jobs and self._failures:
            raise JobsError("the test has failed this send", kind=self._failures.popleft())
        for job in jobs:
            if isinstance(job, NewTrackedJob):
                self.require_tracked(job.queue)
            self.recording(job.queue).check_key(job, self.now())

    def take(self, queue: str, end: datetime, worker: str) -> Job | None:
        """Advances the clock to the job's time, until `reset_clock`."""
        with self.lock:
            now = self.now()
            taken = self.recording(queue).take(max(now, end))
            if taken is None:
                return None
            ready_at, job = taken
            self._skipped_time += max(timedelta(), ready_at - now)
            self.recording(queue).begin_attempt(job, worker, self.now())
            return job

    def fail(self, job: Job, error: BaseException) -> None:
        with self.lock:
            reason = with_details(describe(error), job._failure_details)
            is_kept = job.queue in self.tracked_queues
            recording = self.recording(job.queue)
            recording.end_attempt(job, Report("reject", reason=reason, stack=stack_of(error)), self.now(), False)
            recording.cancel_if_superseded(job, self.now())
            recording.end_run(job, self.now(), "dead" if is_kept else "unknown", reason)
            self.trim_dead(job.queue)

    def finish(self, job: Job) -> None:
        with self.lock:
            recording = self.recording(job.queue)
            if job not in recording.canceled_runs:
                recording.end_run(job, self.now(), "done")
                self.record(job._follow_ups.jobs)
