"""Records jobs instead of sending them, and runs them when a test asks."""

import asyncio
import math
from collections.abc import Callable, Sequence
from contextvars import copy_context
from datetime import datetime
from typing import Any, get_args

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._connection.link import Link
from .._setup.options import Options
from .._values.errors import Canceled, ErrorKind, JobsError
from .._values.fields import Command, Duration, time_text
from .._values.job import Handler, Job, check_handler
from .._values.middleware import Middleware
from .._values.own_thread import in_own_thread
from .._worker.event_loop import HandlerCaller, running_loop
from .._worker.worker import Worker
from .._worker.worker_options import WorkerOptions
from ._fake_queue import FakeQueue
from ._fake_worker import FakeWorker, RecordedAttempt
from ._recorder import Recorder
from ._recording import RecordedJob, parse_time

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

    Its workers are named test-1, test-2 and so on, and `drain` runs jobs as test.

    Its outboxes insert real rows, and record them at once, even if the transaction then rolls back.
    """

    def __init__(self, *, middleware: Sequence[Middleware] = ()) -> None:
        self._assemble(_NoLink(), middleware)
        self._recorder = Recorder(self._link)
        self._started_workers: list[FakeWorker] = []

    def queue(self, name: str, group: str | None = None) -> Queue:
        return FakeQueue(name, group, self, self._recorder, self._started_workers)

    def recorded(self, queue: Queue | str) -> list[RecordedJob]:
        """Lists the jobs that have not been drained, replaced or canceled, in the order in which they were sent."""
        return self._recorder.recorded(_name_of(queue))

    def fail_next_send(self, kind: ErrorKind = "unavailable") -> None:
        """Makes one call raise a SendError instead of adding its jobs. An outbox needs no cluster, so it is exempt."""
        if kind not in get_args(ErrorKind):
            raise ValueError(f"the kind must be one of {get_args(ErrorKind)}, not {kind!r}")
        self._recorder.plan_failure(kind)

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
        name = _name_of(queue)
        worker = next((each for each in reversed(self._started_workers) if each._serves(name)), None)
        if worker is None:
            raise RuntimeError(f"no worker of {name!r} is running; start one with this test client first")
        if worker._loop is not None and worker._loop is running_loop():
            raise RuntimeError("run_worker would block the event loop that the handlers need; await arun_worker")
        attempts: list[RecordedAttempt] = []
        self._run_due(name, until, worker._name, lambda job: worker._run_to_end(job, attempts))
        return attempts

    async def arun_worker(self, queue: Queue | str, until: datetime | Duration = 0) -> list[RecordedAttempt]:
        """Like `run_worker`, but the event loop keeps running, which a worker from `astart` needs."""
        return await in_own_thread(lambda: self.run_worker(queue, until))

    def time_out_next_attempt(self) -> None:
        """Cancels one more attempt in `run_worker` as soon as it starts, as its time limit would."""
        self._recorder.plan_timeout()

    def clear(self) -> None:
        """Forgets all jobs, failures, deduplication IDs, pauses and planned failures. Declarations stay."""
        self._recorder.clear()

    def _new_worker(self, queues: Sequence[Queue], options: WorkerOptions) -> Worker:
        return FakeWorker(queues, options, self._recorder, self._started_workers)

    def _declare(self, name: str, group: str | None, options: Options) -> None:
        self._recorder.declare(name, group, options)

    _declare_later = _declare

    def _drain(
        self, queue: Queue | str, handler: Handler, until: datetime | Duration, loop: asyncio.AbstractEventLoop | None
    ) -> int:
        check_handler(handler)
        caller = HandlerCaller(handler, loop)
        return self._run_due(queue, until, "test", lambda job: self._run(job, caller.call))

    def _run_due(self, queue: Queue | str, until: datetime | Duration, worker: str, run: Callable[[Job], None]) -> int:
        """Returns the number of jobs."""
        end = parse_time(time_text(until), self._recorder.now())
        most = len(self.recorded(queue)) + _MAX_ADDED_RUNS
        for count in range(most + 1):
            job = self._recorder.take(_name_of(queue), end, worker)
            if job is None:
                return count
            try:
                run(job)
            finally:
                self._recorder.reset_clock()
        raise RuntimeError(
            f"the drained jobs have added {_MAX_ADDED_RUNS} more; check whether a job always adds itself"
        )

    def _run(self, job: Job, handler: Handler) -> None:
        try:
            copy_context().run(self._chain.run, job, handler)
        except BaseException as error:
            self._recorder.fail(job, error)
            if not (job._has_returned_early and isinstance(error, Canceled)):  # The handler has not raised that one.
                raise
        else:
            self._recorder.finish(job)
        finally:
            job._has_ended = True


def _name_of(queue: Queue | str) -> str:
    return queue if isinstance(queue, str) else queue.name
