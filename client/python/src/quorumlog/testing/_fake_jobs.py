"""The test client."""

import asyncio
import json
import math
import threading
from collections import defaultdict, deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from contextvars import copy_context
from datetime import datetime, timedelta, timezone
from typing import Any, get_args

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._connection.link import Link
from .._counts import JobCounts
from .._producer.outbox_row import Row
from .._setup.setup import Options, Overlap, Policy, check_options, declared_policy
from .._tracked.job_record import CANCELABLE, JobState
from .._tracked.job_store import CHANGED
from .._tracked.remedies import not_tracked
from .._tracked.submission import NewTrackedJob
from .._values.errors import ErrorKind, JobsError, send_error
from .._values.fields import Command, Duration, NewJob, as_text, encode, time_text
from .._values.job import Handler, Job, ScheduledJob, check_handler
from .._values.middleware import Middleware
from .._values.own_thread import in_own_thread
from .._values.reasons import describe, with_details
from .._values.reference import Reference
from .._worker.event_loop import HandlerCaller, running_loop
from .._worker.worker import Worker
from .._worker.worker_options import WorkerOptions
from ._fake_worker import FakeWorker, RecordedAttempt
from ._memory_store import MemoryStore
from ._recording import RecordedJob, is_scheduled, parse_time
from ._tracked_recording import TrackedRecording

_MAX_ADDED_RUNS = 100_000


class _NoLink(Link):
    def __init__(self) -> None:
        self._is_closed = False

    def pipeline(self, commands: Sequence[Command], not_after: float = math.inf) -> list[Any]:
        raise JobsError("the test client has no cluster")

    def close(self) -> None:
        self._is_closed = True


class FakeJobs(Jobs):
    """A client that records jobs instead of sending them. It is thread-safe. Its workers run only in `run_worker`.

    It refuses what the library refuses, but not what only a cluster would, such as a wrong cron rule. Every queue
    exists, and has no limits. Tracked jobs need `declare` with `tracked`. A wait runs no job, and times out
    within a second.

    Its outboxes insert real rows, and record them at once, even if the transaction then rolls back.
    """

    def __init__(self, *, middleware: Sequence[Middleware] = ()) -> None:
        self._assemble(_NoLink(), middleware)
        self._lock = threading.RLock()
        self._recordings: defaultdict[str, TrackedRecording] = defaultdict(TrackedRecording)
        self._tracked_queues: set[str] = set()
        self._ordered_queues: set[str] = set()
        self._failures: deque[ErrorKind] = deque()
        self._skipped_time = timedelta()
        self._planned_timeouts = 0
        self._policies: dict[str, Policy] = {}
        self._started_workers: defaultdict[str, list[FakeWorker]] = defaultdict(list)

    def queue(self, name: str, group: str | None = None) -> Queue:
        return _FakeQueue(name, group, self)

    def recorded(self, queue: Queue | str) -> list[RecordedJob]:
        """Lists the jobs that have not been drained, replaced or canceled, in the order in which they were sent."""
        with self._lock:
            return list(self._recording(queue).jobs.values())

    def fail_next_send(self, kind: ErrorKind = "unavailable") -> None:
        """Makes one call raise a SendError instead of adding its jobs. An outbox needs no cluster, so it is exempt."""
        if kind not in get_args(ErrorKind):
            raise ValueError(f"the kind must be one of {get_args(ErrorKind)}, not {kind!r}")
        self._failures.append(kind)

    def drain(self, queue: Queue | str, handler: Handler, until: datetime | Duration = 0) -> int:
        """Runs the jobs that are due through the middleware and the handler, and returns their number.

        That includes the jobs that they add to this queue, but no recurring job. With `until`, a time or a delay, it
        also runs those that are due by then, and the delays that they give count from their own time. A handler's error
        is raised, and its job is removed, or is dead if the queue is tracked. A paused queue runs nothing.
        """
        return self._drain(queue, handler, until, None)

    async def adrain(self, queue: Queue | str, handler: Handler, until: datetime | Duration = 0) -> int:
        """Like `drain`, but async handlers run on the caller's event loop."""
        loop = asyncio.get_running_loop()
        return await in_own_thread(lambda: self._drain(queue, handler, until, loop))

    def run_worker(self, queue: Queue | str, until: datetime | Duration = 0) -> list[RecordedAttempt]:
        """Runs the same jobs as `drain`, but with the handler and the options of the queue's started worker.

        It retries a failed job at once, and passes a dead one to on_dead. An error of on_dead or on_result is raised.
        """
        name = queue if isinstance(queue, str) else queue.name
        worker = next((each for each in reversed(self._started_workers[name]) if each.state == "running"), None)
        if worker is None:
            raise RuntimeError(f"no worker of {name!r} is running; start one with this test client first")
        if worker._loop is not None and worker._loop is running_loop():
            raise RuntimeError("run_worker would block the event loop that the handlers need; await arun_worker")
        attempts: list[RecordedAttempt] = []
        self._run_due(name, until, lambda job: worker._run_to_end(job, attempts))
        return attempts

    async def arun_worker(self, queue: Queue | str, until: datetime | Duration = 0) -> list[RecordedAttempt]:
        """Like `run_worker`, but the event loop keeps running, which a worker from `astart` needs."""
        return await in_own_thread(lambda: self.run_worker(queue, until))

    def time_out_next_attempt(self) -> None:
        """Cancels one more attempt in `run_worker` as soon as it starts, as its time limit would."""
        with self._lock:
            self._planned_timeouts += 1

    def clear(self) -> None:
        """Forgets all jobs, deduplication IDs, pauses and planned failures. Tracked queues stay tracked."""
        with self._lock:
            self._recordings.clear()
            self._failures.clear()
            self._planned_timeouts = 0

    def _take_planned_timeout(self) -> bool:
        with self._lock:
            is_planned = self._planned_timeouts > 0
            self._planned_timeouts = max(0, self._planned_timeouts - 1)
            return is_planned

    def _new_worker(self, queues: Sequence[Queue], options: WorkerOptions) -> Worker:
        return FakeWorker(queues, options, self)

    def _policy(self, queue: str) -> Policy:
        return self._policies.get(queue) or declared_policy(queue, None, {})

    def _declare(self, name: str, group: str | None, options: Options) -> None:
        check_options(options)
        self._policies.setdefault(name, declared_policy(name, group, options))
        if "tracked" in options:
            self._tracked_queues.add(name)
        if "orderby" in options or (options.get("maxpending") == 1 and "unordered" not in options):
            self._ordered_queues.add(name)

    _declare_later = _declare

    def _require_open(self) -> None:
        if self._link._is_closed:
            raise JobsError("the client is closed", kind="closed")

    def _require_tracked(self, queue: str) -> None:
        if queue not in self._tracked_queues:
            raise not_tracked(queue)

    def _recording(self, queue: Queue | str) -> TrackedRecording:
        return self._recordings[queue if isinstance(queue, str) else queue.name]

    def _now(self) -> datetime:
        return datetime.now(timezone.utc) + self._skipped_time

    def _record(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        with self._lock:
            return [self._recording(job.queue).add(job, self._now(), deduplication_id) for job in jobs]

    def _send(self, jobs: Sequence[NewJob], deduplication_id: str | None) -> list[str]:
        with self._lock:
            try:
                self._check_send(jobs)
            except JobsError as error:
                raise send_error(error, [], 0) from error
            return self._record(jobs, deduplication_id)

    def _check_send(self, jobs: Sequence[NewJob]) -> None:
        self._require_open()
        if jobs and self._failures:
            raise JobsError("the test has failed this send", kind=self._failures.popleft())
        for job in jobs:
            if isinstance(job, NewTrackedJob):
                self._require_tracked(job.queue)
            self._recording(job.queue).check_key(job, self._now())

    def _drain(
        self, queue: Queue | str, handler: Handler, until: datetime | Duration, loop: asyncio.AbstractEventLoop | None
    ) -> int:
        check_handler(handler)
        caller = HandlerCaller(handler, loop)
        return self._run_due(queue, until, lambda job: self._run(job, caller.call))

    def _run_due(self, queue: Queue | str, until: datetime | Duration, run: Callable[[Job], None]) -> int:
        """Returns the number of jobs."""
        end = parse_time(time_text(until), self._now())
        most = len(self.recorded(queue)) + _MAX_ADDED_RUNS
        for count in range(most + 1):
            job = self._take(queue, end)
            if job is None:
                return count
            try:
                run(job)
            finally:
                self._skipped_time = timedelta()
        raise RuntimeError(
            f"the drained jobs have added {_MAX_ADDED_RUNS} more; check whether a job always adds itself"
        )

    def _take(self, queue: Queue | str, end: datetime) -> Job | None:
        """Advances the clock to the job's time, until its run ends."""
        with self._lock:
            now = self._now()
            taken = self._recording(queue).take(max(now, end))
            if taken is None:
                return None
            ready_at, job = taken
            self._skipped_time += max(timedelta(), ready_at - now)
            return job

    def _run(self, job: Job, handler: Handler) -> None:
        try:
            copy_context().run(self._chain.run, job, handler)
        except BaseException as error:
            self._fail(job, error)
            raise
        else:
            self._finish(job)
        finally:
            job._has_ended = True

    def _fail(self, job: Job, error: BaseException) -> None:
        with self._lock:
            reason = with_details(describe(error), job._failure_details)
            is_kept = job.queue in self._tracked_queues
            self._recording(job.queue).end_run(job, self._now(), "dead" if is_kept else "unknown", reason)

    def _finish(self, job: Job) -> None:
        with self._lock:
            recording = self._recording(job.queue)
            if job not in recording.canceled_runs:
                recording.end_run(job, self._now(), "done")
                self._record(job._follow_ups.jobs)


class _FakeQueue(Queue):
    def __init__(self, name: str, group: str | None, client: FakeJobs) -> None:
        super().__init__(name, group, client._link, client._setup, client._producer, client._chain, client._poller)
        self._job_store = MemoryStore(name, client)
        self._client = client

    def scheduled(self, most: int) -> list[ScheduledJob]:
        waiting = filter(self._is_scheduled, self._client.recorded(self))
        in_order = sorted(waiting, key=lambda each: each.due_at.timestamp() if each.due_at else math.inf)
        return [ScheduledJob(each.job, each.due_at, each.rule) for each in in_order[: max(0, most)]]

    def counts(self) -> JobCounts:
        recorded = self._client.recorded(self)
        scheduled = sum(map(self._is_scheduled, recorded))
        running, dead = self._count("running"), self._count("dead")
        return JobCounts(scheduled=scheduled, ready=len(recorded) - scheduled, running=running, dead=dead)

    def _count(self, state: JobState) -> int:
        if state == "running" and self.name not in self._client._tracked_queues:
            return 0
        with self._client._lock:
            return len(self._client._recording(self).select([state], self._client._now()))

    def pause(self) -> None:
        with self._client._lock:
            self._client._recording(self).is_paused = True

    def resume(self) -> None:
        with self._client._lock:
            self._client._recording(self).is_paused = False

    def is_paused(self) -> bool:
        with self._client._lock:
            return self._client._recording(self).is_paused

    def _is_scheduled(self, recorded: RecordedJob) -> bool:
        return is_scheduled(recorded, self._client._now())

    def _store(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        return self._client._send(jobs, deduplication_id)

    def _record_row(self, row: Row) -> None:
        if row.fields is not None:
            when = row.run_at if row.delay_ms is None else timedelta(milliseconds=row.delay_ms)
            time = None if when is None else time_text(when)
            # A row with a recurring or tracked job's key fails in the relay, and its sender sees no error.
            with self._client._lock, suppress(JobsError):
                job = NewJob(self.name, encode(json.loads(row.fields)), time, row.job_key)
                self._client._recording(self).check_key(job, self._client._now())
                self._client._record([job])
        elif row.job_key is not None:
            self._unschedule(row.job_key)

    def _sends_need_thread(self) -> bool:
        return True

    def _with_overlap(self, rule: str, chosen: Overlap | None) -> str:
        return rule

    def _cancel(self, key: str) -> bool:
        with self._client._lock:
            latest = Reference("key", as_text(key).encode())
            verdict = self._client._recording(self).cancel_job(latest, CANCELABLE, self._client._now())
            return self._unschedule(key) or verdict == CHANGED

    def _unschedule(self, key: str) -> bool:
        with self._client._lock:
            return self._client._recording(self).cancel(key, self._client._now())
