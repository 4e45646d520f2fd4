"""A queue of the test client."""

import json
import math
from collections.abc import Sequence
from contextlib import suppress
from datetime import timedelta
from operator import attrgetter
from typing import Any

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._client.workers import WorkerInfo
from .._counts import JobCounts
from .._producer.outbox_row import Row
from .._tracked.job_record import CANCELABLE, JobState
from .._tracked.job_store import CHANGED
from .._tracked.submission import NewTrackedJob, Until
from .._values.errors import JobsError
from .._values.fields import KEY, NewJob, as_text, encode, time_text
from .._values.job import ScheduledJob
from .._values.reference import Reference
from ._fake_worker import FakeWorker
from ._memory_store import MemoryStore
from ._recorder import Recorder
from ._recording import RecordedJob, is_scheduled


def _job_of(row: Row, fields: dict[str, Any]) -> NewJob:
    when = row.run_at if row.delay_ms is None else timedelta(milliseconds=row.delay_ms)
    time = None if when is None else time_text(when)
    if KEY not in fields or row.job_key is None:
        return NewJob(row.queue, encode(fields), time, row.job_key)
    mode = fields.pop(KEY)["submit"]
    until: Until = "ended" if mode == "ended" else "started"
    return NewTrackedJob(row.queue, encode(fields), time, row.job_key, until, replace=mode == "replace")


class FakeQueue(Queue):
    def __init__(
        self, name: str, group: str | None, client: Jobs, recorder: Recorder, started: list[FakeWorker]
    ) -> None:
        super().__init__(name, group, client._link, client._setup, client._producer, client._chain, client._poller)
        self._job_store = MemoryStore(name, recorder)
        self._recorder = recorder
        self._started = started

    def scheduled(self, most: int) -> list[ScheduledJob]:
        waiting = filter(self._is_scheduled, self._recorder.recorded(self.name))
        in_order = sorted(waiting, key=lambda each: each.due_at.timestamp() if each.due_at else math.inf)
        return [ScheduledJob(each.job, each.due_at, each.rule) for each in in_order[: max(0, most)]]

    def counts(self) -> JobCounts:
        recorded = self._recorder.recorded(self.name)
        scheduled = sum(map(self._is_scheduled, recorded))
        running, retrying, dead = self._count("running"), self._count("retrying"), self._count("dead")
        return JobCounts(
            scheduled=scheduled, ready=len(recorded) - scheduled, running=running, retrying=retrying, dead=dead
        )

    def workers(self) -> list[WorkerInfo]:
        live = [each for each in self._started if each._serves(self.name)]
        return sorted((WorkerInfo(each._name, each._jobs_by_queue[self.name]) for each in live), key=attrgetter("name"))

    def _count(self, state: JobState) -> int:
        if state == "running" and self.name not in self._recorder.tracked_queues:
            return 0
        with self._recorder.lock:
            return len(self._recorder.recording(self.name).select([state], self._recorder.now()))

    def pause(self) -> None:
        with self._recorder.lock:
            self._recorder.recording(self.name).is_paused = True

    def resume(self) -> None:
        with self._recorder.lock:
            self._recorder.recording(self.name).is_paused = False

    def is_paused(self) -> bool:
        with self._recorder.lock:
            return self._recorder.recording(self.name).is_paused

    def _is_scheduled(self, recorded: RecordedJob) -> bool:
        return is_scheduled(recorded, self._recorder.now())

    def _store(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        return self._recorder.send(jobs, deduplication_id)

    def _record_row(self, row: Row) -> None:
        # If the relay holds a row or marks it as failed, its sender sees no error.
        with self._recorder.lock, suppress(JobsError):
            if row.fields is not None:
                job = _job_of(row, json.loads(row.fields))
                if isinstance(job, NewTrackedJob):
                    self._recorder.require_tracked(self.name)
                self._recorder.recording(self.name).check_key(job, self._recorder.now())
                self._recorder.record([job])
            elif row.job_key is not None:
                self._cancel(row.job_key)

    def _sends_need_thread(self) -> bool:
        return True

    def _may_be_id(self, text: str) -> bool:
        return True  # A test's clock may make a serial short.

    def _cancel_key(self, key: str) -> bool:
        with self._recorder.lock:
            latest = Reference("key", as_text(key).encode())
            verdict = self._recorder.recording(self.name).cancel_with_earlier(latest, CANCELABLE, self._recorder.now())
            return self._unschedule(key) or verdict == CHANGED

    def _unschedule(self, key: str) -> bool:
        with self._recorder.lock:
            return self._recorder.recording(self.name).cancel(key, self._recorder.now())
