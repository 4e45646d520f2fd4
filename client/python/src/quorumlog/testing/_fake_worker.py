"""A worker of the test client. It runs jobs only when a test asks, and skips the delays between their attempts."""

import asyncio
import math
import os
import time
from collections import Counter
from collections.abc import Sequence
from contextvars import copy_context
from dataclasses import dataclass, replace

from .._client.queue import Queue
from .._values.cancellation import CancelReason
from .._values.errors import Canceled
from .._values.job import DeadJob, Job, JobResult, Outcome
from .._worker.dead_letter_groups import MAX_CALLS
from .._worker.outcome import failure
from .._worker.report import Report
from .._worker.worker import Worker
from .._worker.worker_options import WorkerOptions
from ._recorder import Recorder

_MAX_RUNS = 10_000


@dataclass(frozen=True)
class RecordedAttempt:
    """One call of a handler in `FakeJobs.run_worker`.

    `delay` is how many seconds the job would wait for its next run, without the jitter, and None if it has ended.
    """

    job: Job
    attempt: int
    outcome: Outcome
    error: BaseException | None
    delay: float | None
    time_limit: float | None


def _ends_test(error: BaseException) -> bool:
    """Ctrl-C and pytest.fail do, also as members of a task group's error."""
    if isinstance(error, Exception | SystemExit | Canceled | asyncio.CancelledError):
        return False
    members = getattr(error, "exceptions", None)
    return members is None or any(_ends_test(member) for member in members)


class FakeWorker(Worker):
    def __init__(
        self,
        queues: Sequence[Queue],
        options: WorkerOptions,
        recorder: Recorder,
        started: list["FakeWorker"],
    ) -> None:
        """When it starts, it adds itself to `started`."""
        super().__init__(queues, replace(options, uses_processes=False))  # A test must see what its handlers do.
        self._recorder = recorder
        self._started = started
        self._name = ""
        self._jobs_by_queue: Counter[str] = Counter()  # How many it runs now.

    def _launch(self) -> None:
        for queue in self._queues:
            self._recorder.allow_attempts(queue.name, self._dispatcher.most_attempts())
            self._dispatcher.check_attempts(self._recorder.policy(queue.name))
        with self._recorder.lock:
            self._name = f"test-{len(self._started) + 1}"
            self._pid = os.getpid()  # From now on, other threads see it as running, and may read its name.
            self._started.append(self)

    def _serves(self, queue: str) -> bool:
        return self.state == "running" and any(each.name == queue for each in self._queues)

    def stop(self) -> None:
        super().stop()
        self._ended.set()

    def _run_to_end(self, job: Job, attempts: list[RecordedAttempt]) -> None:
        """Adds the job's attempts to the list."""
        for _ in range(_MAX_RUNS):
            attempt = self._run_attempt(job)
            attempts.append(attempt)
            if attempt.delay is None or not self._is_running(job):
                return
            number = attempt.attempt + 1 if attempt.outcome == "failed" else attempt.attempt
            with self._recorder.lock:
                recording = self._recorder.recording(job.queue)
                job = recording.restart(job, number)
                recording.begin_attempt(job, self._name, self._recorder.now())
        raise RuntimeError(f"{job} has run {_MAX_RUNS} times; check whether it is always postponed")

    def _run_attempt(self, job: Job) -> RecordedAttempt:
        policy = self._recorder.policy(job.queue)
        number = job.attempt()
        started = time.monotonic()
        error = self._call(job)
        outcome: Outcome = "done"
        report: Report | None = None
        if error is None:
            outcome = "done" if self._is_running(job) else "lost"
            self._recorder.finish(job)
        else:
            outcome, report = failure(job, error, self._cancellation(job))
        delay = None
        dead = None
        if report is not None:
            report = report.at(number, 0)
            if not report.is_final(number, policy.attempts):
                delay = policy.timeout_of(number) if report.delay_ms is None else report.delay_ms / 1000
            with self._recorder.lock:
                recording = self._recorder.recording(job.queue)
                recording.end_attempt(job, report, self._recorder.now(), delay)
                if recording.cancel_if_superseded(job, self._recorder.now()):
                    delay = None
                elif delay is None:
                    dead = recording.end_as_dead(job, self._recorder.now(), report.reason)
        if self._options.listener is not None:
            self._options.listener(JobResult(job, outcome, time.monotonic() - started, error))
        if dead is not None:
            self._call_on_dead(dead)
            self._recorder.trim_dead(job.queue)
        time_limit = None if job._time_limit == math.inf else job._time_limit
        return RecordedAttempt(job, number, outcome, error, delay, time_limit)

    def _call(self, job: Job) -> BaseException | None:
        if self._recorder.take_planned_timeout():
            job._cancellation.request("time-limit")
        self._jobs_by_queue[job.queue] += 1
        try:
            copy_context().run(self._dispatcher.call, job, self._recorder.policy(job.queue))
        except BaseException as error:
            if _ends_test(error):
                raise
            return error
        finally:
            self._jobs_by_queue[job.queue] -= 1
            job._has_ended = True
        return None

    def _is_running(self, job: Job) -> bool:
        with self._recorder.lock:
            return self._recorder.recording(job.queue).is_running(job)

    def _cancellation(self, job: Job) -> CancelReason | None:
        if not self._is_running(job):
            return "lost"
        return "time-limit" if job._cancellation.is_requested else None

    def _call_on_dead(self, dead: DeadJob) -> None:
        if self._options.on_dead is None:
            return
        dispatcher = self._new_dispatcher(self._options.on_dead, self._options.for_dead_jobs())
        if dispatcher.has_handler_for(dead):
            policy = replace(self._recorder.policy(dead.queue), attempts=MAX_CALLS, dead_letters=None)
            copy_context().run(dispatcher.call, dead, policy)
            dead._has_ended = True
            self._recorder.record(dead._follow_ups.jobs)
