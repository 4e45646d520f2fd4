"""The state that a worker's threads share: its jobs and consumer names. It decides what may run, and does no I/O."""

import os
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Literal

from ._fields import Word
from ._job import Job
from ._link import log

# The options of XNACK, starting with the mode, or none for XACK.
Report = tuple[Word, ...]
Cancellation = Literal["lost", "time limit", "closing"]
DONE: Report = ()
GIVE_BACK: Report = ("SILENT",)

_STOP_TIME = 5  # How long a handler may take to stop after its time limit.
_HELD_PER_PLACE = 4  # It bounds the reports that an outage piles up.


@dataclass(eq=False)
class Held:
    """A job that the worker has received and not finished with."""

    queue: str
    id: str
    fields: dict[str, bytes]
    consumer: str
    deliveries: int = 0  # To this worker. It tells an outdated renewal.
    is_owned: bool = True
    awaits_start: bool = False  # It starts once no run or report is left, and a renewal has succeeded.
    run: Job | None = None
    started: float = 0
    cancellation: Cancellation | None = None
    is_stuck: bool = False
    report: tuple[str, Report] | None = None  # With the consumer that sends it.

    def is_ready_to_start(self) -> bool:
        return self.awaits_start and self.run is None and self.report is None

    def cancel(self, cause: Cancellation) -> bool:
        if self.run is None or self.run._has_ended or (self.cancellation and cause != "lost"):
            return False
        self.cancellation = cause
        self.run.canceled.set()
        return True


def _new_name() -> str:
    return f"{socket.gethostname().split('.')[0]}-{os.getpid()}-{uuid.uuid4().hex[16:]}"


class Ledger:
    def __init__(self, places: int, starter: Callable[[Held], Job]) -> None:
        """The starter makes another thread run a job."""
        self.places = places
        self.is_closing = False
        self.retired: dict[str, float] = {}  # The names under which it no longer reads, and since when.
        self._starter = starter
        self._changed = threading.Condition()
        self._held: dict[tuple[str, str], Held] = {}
        self._ended_during_read: set[tuple[str, str]] = set()
        self._consumer = _new_name()
        self._reads_as: str | None = None
        self._has_unconfirmed_reports = False

    def wait(self, condition: Callable[[], object], most: float) -> bool:
        with self._changed:
            return bool(self._changed.wait_for(condition, most))

    def select(self, condition: Callable[[Held], object]) -> list[Held]:
        with self._changed:
            return [job for job in self._held.values() if condition(job)]

    def free_places(self) -> int:
        # A finished job must not be delivered again, so its report comes first.
        if self.is_closing or self._has_unconfirmed_reports:
            return 0
        busy = len(self.select(lambda job: job.run or job.awaits_start))
        return max(0, min(self.places - busy, _HELD_PER_PLACE * self.places - len(self._held)))

    def begin_read(self) -> str:
        with self._changed:
            self._ended_during_read.clear()
            self._reads_as = self._consumer
            return self._consumer

    def end_read(self) -> None:
        with self._changed:
            if self._reads_as != self._consumer:
                self._changed.notify_all()
            self._reads_as = None

    def on_delivered(self, jobs: Iterable[Held]) -> None:
        with self._changed:
            for delivered in jobs:
                key = delivered.queue, delivered.id
                job = self._held.setdefault(key, delivered)
                job.consumer, job.is_owned = delivered.consumer, True
                job.deliveries += 1
                # A report that crossed the read may have ended this delivery already.
                if job is delivered and job.consumer == self._consumer and key not in self._ended_during_read:
                    self._start(job)
                elif job.run is None or job.cancellation or job.run._has_ended:
                    job.awaits_start = True
                    self._settle(job)

    def _start(self, job: Held) -> None:
        job.awaits_start, job.cancellation, job.started = False, None, time.monotonic()
        job.run = self._starter(job)

    def _settle(self, job: Held) -> None:
        # Under a retired name, a report that runs late would release the job during its run.
        if (self.is_closing or job.consumer != self._consumer) and job.is_ready_to_start():
            job.awaits_start, job.report = False, (job.consumer, GIVE_BACK)
        key = job.queue, job.id
        if not (job.run or job.report or job.awaits_start) and self._held.get(key) is job:
            del self._held[key]
            self._ended_during_read.add(key)
        self._changed.notify_all()

    def leave_handler(self, job: Held, run: Job) -> Cancellation | None:
        with self._changed:
            job.is_stuck, run._has_ended = False, True
            return job.cancellation

    def end_run(self, job: Held, report: Report | None) -> None:
        with self._changed:
            job.run, job.report = None, None if report is None else (job.consumer, report)
            self._settle(job)

    def enforce(self, time_limit: float) -> None:
        with self._changed:
            for job in self.select(lambda each: each.run and not each.run._has_ended and not each.is_stuck):
                excess = time.monotonic() - job.started - time_limit
                if excess >= 0:
                    job.cancel("time limit")
                if excess > _STOP_TIME:
                    job.is_stuck = True
                    log.warning("the handler of %s ignores its time limit, so the job is no longer renewed", job.run)

    def reports(self) -> list[tuple[Held, str, Report]]:
        """Those that may be sent now, with their consumers."""
        reports = []
        with self._changed:
            for job in self._held.values():
                if job.report is None:
                    continue
                consumer, report = job.report
                if consumer == self._consumer or report[:1] != ("FAIL",):
                    reports.append((job, consumer, report))
                elif consumer != self._reads_as:
                    # If the last read under this name has brought the job again, a repeat would fail that attempt too.
                    reports.append((job, consumer, GIVE_BACK if job.awaits_start else report))
        return reports

    def on_confirmed(self, jobs: Iterable[Held]) -> None:
        with self._changed:
            for job in jobs:
                job.report = None
                self._settle(job)

    def set_unconfirmed_reports(self, exist: bool) -> None:
        with self._changed:
            self._has_unconfirmed_reports = exist
            self._changed.notify_all()

    def renewals(self) -> dict[tuple[str, str], list[tuple[Held, int, bool]]]:
        """By queue and consumer, the arguments for `on_renewal`."""
        batches: dict[tuple[str, str], list[tuple[Held, int, bool]]] = {}
        with self._changed:
            for job in self.select(lambda each: each.is_owned and not each.is_stuck):
                batches.setdefault((job.queue, job.consumer), []).append((job, job.deliveries, job.is_ready_to_start()))
        return batches

    def on_renewal(self, job: Held, deliveries: int, starts_run: bool, is_owned: bool) -> None:
        with self._changed:
            if job.deliveries != deliveries:
                return
            if not is_owned:
                job.is_owned = job.awaits_start = False
                if job.cancel("lost"):
                    log.warning("this worker has lost %s, and cancels its handler", job.run)
                self._settle(job)
            elif starts_run and job.is_ready_to_start():
                self._start(job)

    def retire(self, name: str) -> None:
        """A request under this name got no reply. If it runs again or late, it must not affect later deliveries."""
        with self._changed:
            self.retired[name] = time.monotonic()
            if name == self._consumer:
                self._consumer = _new_name()

    def close(self) -> None:
        with self._changed:
            self.is_closing = True
            self.retire(self._consumer)
            for job in list(self._held.values()):
                self._settle(job)
            self._changed.notify_all()

    def cancel_all(self) -> None:
        with self._changed:
            for job in self._held.values():
                job.cancel("closing")
