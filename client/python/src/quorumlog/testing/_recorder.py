"""Stands in for the cluster. The test client, its queues and its workers share one recorder."""

import threading
from collections import defaultdict, deque
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta, timezone

from .._connection.link import Link
from .._setup.options import Options, check_options
from .._setup.queue_update import updated_policy
from .._setup.setup import Policy, declared_policy
from .._tracked.remedies import not_tracked
from .._tracked.submission import NewTrackedJob
from .._values.errors import ErrorKind, JobsError, send_error
from .._values.fields import NewJob, millis
from .._values.job import Job
from .._values.reasons import describe, with_details
from .._values.stacks import stack_of
from .._worker.report import Report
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
        self._policies: dict[str, Policy] = {}
        self._kept_dead: dict[str, int] = {}
        self._failures: deque[ErrorKind] = deque()
        self._planned_timeouts = 0
        self._skipped_time = timedelta()

    def declare(self, name: str, group: str | None, options: Options) -> None:
        check_options(options)
        if name not in self._policies:
            self._policies[name] = declared_policy(name, group, options)
            self._keep_dead(name, options)
        elif "update" in options:
            self._update_policy(name, options)
            self._keep_dead(name, options)
        if "tracked" in options:
            self.tracked_queues.add(name)
        if "orderby" in options or (options.get("maxpending") == 1 and "unordered" not in options):
            self.ordered_queues.add(name)

    def _update_policy(self, queue: str, options: Options) -> None:
        old = self._policies[queue]
        settings = {"redeliver": millis(old.timeout), "backoff": millis(old.backoff), "maxdeliver": old.attempts}
        new = declared_policy(queue, old.group, updated_policy(queue, settings, options))
        self._policies[queue] = replace(new, is_limited=old.is_limited)

    def _keep_dead(self, queue: str, options: Options) -> None:
        if "keeplast" in options:
            self._kept_dead[queue] = int(options["keeplast"])
            self.trim_dead(queue)

    def trim_dead(self, queue: str) -> None:
        with self.lock:
            if queue in self._kept_dead:
                self.recording(queue).trim_dead(self._kept_dead[queue], self.now())

    def policy(self, queue: str) -> Policy:
        return self._policies.get(queue) or declared_policy(queue, None, {})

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
            recording.end_run(job, self.now(), "dead" if is_kept else "unknown", reason)
            self.trim_dead(job.queue)

    def finish(self, job: Job) -> None:
        with self.lock:
            recording = self.recording(job.queue)
            if job not in recording.canceled_runs:
                recording.end_run(job, self.now(), "done")
                self.record(job._follow_ups.jobs)
