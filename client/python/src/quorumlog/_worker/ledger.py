"""The state that a worker's threads share: its jobs and consumer names. It decides what may run, and does no I/O."""

import os
import socket
import threading
import time
import uuid
from collections import defaultdict
from collections.abc import Callable, Iterable

from .._connection.link import T
from .._values.job import Job
from .._values.log import log
from .held_job import EXPLANATIONS, IN_HANDLER, WITH_SLOT, Cancellation, HeldJob, PendingReport, Renewal, State
from .permit import PROCESS_PERMIT, Permit
from .report import RELEASE, Report

_STOP_TIME = 5  # How long a handler may take to stop after its time limit.
_HELD_PER_SLOT = 4  # This bounds the reports that an outage piles up.

# With so many deferred jobs or bytes, a queue is no longer read.
_MAX_DEFERRED_JOBS = 1000
_MAX_DEFERRED_BYTES = 64 << 20


def _new_name() -> str:
    host = socket.gethostname().split(".")[0]
    return f"{host}-{os.getpid()}-{uuid.uuid4().hex[16:]}"


class Ledger:
    def __init__(
        self,
        slots: int,
        starter: Callable[[HeldJob], Job],
        clock: Callable[[], float] = time.monotonic,
        permit: Permit = PROCESS_PERMIT,
    ) -> None:
        """The starter makes another thread run a job."""
        self.slots = slots
        self.is_closing = False
        self.retired: dict[str, float] = {}  # The names under which it no longer reads, and since when.
        self._starter = starter
        self._clock = clock
        self._permit = permit
        self._isolated: HeldJob | None = None  # The job that holds the permit.
        self._deferred_bytes: dict[HeldJob, int] = {}
        self._changed = threading.Condition()
        self._held: dict[tuple[str, str], HeldJob] = {}
        self._removed_during_read: set[tuple[str, str]] = set()
        self._consumer = _new_name()
        self._reads_as: str | None = None  # The name of the outstanding read.
        self._has_unconfirmed_reports = False

    def wait(self, condition: Callable[[], T], most: float) -> T:
        """Returns the last result of the condition."""
        with self._changed:
            return self._changed.wait_for(condition, most)

    def select(self, condition: Callable[[HeldJob], bool]) -> list[HeldJob]:
        with self._changed:
            return [job for job in self._held.values() if condition(job)]

    def in_state(self, *states: State) -> list[HeldJob]:
        with self._changed:
            return [job for job in self._held.values() if job.state in states]

    # Reads.

    def free_slots(self) -> int:
        with self._changed:
            # A finished job must not be delivered again, so its report comes first.
            if self.is_closing or self._has_unconfirmed_reports:
                return 0
            busy = [job for job in self._held.values() if job.state in WITH_SLOT or job.ownership == "redelivered"]
            room = _HELD_PER_SLOT * self.slots - len(self._held) + len(self._deferred_bytes)
        return max(0, min(self.slots - len(busy), room))

    def resize(self, slots: int) -> None:
        with self._changed:
            if slots > self.slots:
                self._changed.notify_all()
            self.slots = slots

    def blocked_queues(self) -> set[str]:
        """Returns the queues that must not be read, because too many of their jobs are deferred."""
        if not self._deferred_bytes:
            return set()
        sizes_by_queue = defaultdict(list)
        for job, size in self._deferred_bytes.copy().items():
            sizes_by_queue[job.queue].append(size)
        return {
            queue
            for queue, sizes in sizes_by_queue.items()
            if len(sizes) >= _MAX_DEFERRED_JOBS or sum(sizes) >= _MAX_DEFERRED_BYTES
        }

    def begin_read(self) -> str:
        """Returns the consumer's name."""
        with self._changed:
            self._removed_during_read.clear()
            self._reads_as = self._consumer
            return self._consumer

    def end_read(self) -> None:
        with self._changed:
            if self._reads_as != self._consumer:
                self._changed.notify_all()
            self._reads_as = None

    def on_delivered(self, jobs: Iterable[HeldJob]) -> None:
        with self._changed:
            for delivered in jobs:
                key = (delivered.queue, delivered.id)
                job = self._held.setdefault(key, delivered)
                job.renewed_at = self._clock()
                if job is not delivered:
                    self._on_redelivered(job, delivered.consumer)
                elif self._may_start(job) and key not in self._removed_during_read:
                    self._start(job)
                else:
                    # A report that crossed the read may have ended this delivery already.
                    self._wait_or_release(job)

    def _on_redelivered(self, job: HeldJob, name: str) -> None:
        job.consumer = name
        job.deliveries += 1
        job.attempt = 0
        if job.state == "waiting":
            self._wait_or_release(job)
        elif job.state in ("running", "deferred"):
            job.ownership = "owned"
        else:
            job.ownership = "redelivered"

    def _may_start(self, job: HeldJob) -> bool:
        """Under a retired name, a report that runs late would release the job during its run."""
        return not self.is_closing and job.consumer == self._consumer

    def _wait_or_release(self, job: HeldJob) -> None:
        job.ownership = "owned"
        if self._may_start(job):
            job.state = "waiting"
        else:
            self._begin_report(job, RELEASE)

    # Isolated jobs.

    def acquire_permit(self) -> bool:
        """If it returns True, `on_isolated_read` must follow."""
        return self._permit.lock.acquire(blocking=False)

    def on_isolated_read(self, jobs: list[HeldJob]) -> None:
        """Passes the permit to the job that the read has delivered, if there is one."""
        with self._changed:
            self.on_delivered(jobs)
            job = self._held[jobs[0].queue, jobs[0].id] if jobs else None
            if job is None or job.state == "deferred" or self.is_closing:
                self._permit.lock.release()
            else:
                self._isolated = job

    def has_isolated_job(self) -> bool:
        return self._isolated is not None

    def _release_permit(self, job: HeldJob) -> None:
        if job is self._isolated:
            self._isolated = None
            self._permit.lock.release()

    # Runs.

    def _start(self, job: HeldJob) -> None:
        job.cancellation = None
        job.started = self._clock()
        job.run = self._starter(job)
        job.state = "running"

    def leave_handler(self, job: HeldJob) -> Cancellation | None:
        """Returns why the run was canceled."""
        with self._changed:
            job.state = "finishing"
            job.run._has_ended = True
            return job.cancellation

    def defer(self, job: HeldJob, size: int) -> None:
        """Frees the slot and the permit of a job whose follow-ups must wait, which can take days."""
        with self._changed:
            job.state = "deferred"
            if job.ownership == "redelivered":
                job.ownership = "owned"
            self._deferred_bytes[job] = size
            self._release_permit(job)
            self._changed.notify_all()

    def end_run(self, job: HeldJob, report: Report | None) -> None:
        """Frees the job's slot. The report is None if the cluster needs none."""
        with self._changed:
            self._deferred_bytes.pop(job, None)
            if report is None:
                self._complete(job)
            else:
                # An expired job has timed out, so a read that overtook its report would use an attempt.
                self._has_unconfirmed_reports |= job.cancellation == "expired"
                self._begin_report(job, report)

    def _cancel(self, job: HeldJob, cause: Cancellation) -> None:
        """The first cause stays, unless the job is lost, because its failure must then not be reported."""
        if job.state == "running":
            job.state = "canceled"
        elif job.state not in IN_HANDLER or cause != "lost":
            return
        job.cancellation = cause
        job.run.canceled.set()
        log.warning("the handler of %s is canceled, because %s", job, EXPLANATIONS[cause])

    def enforce_time_limits(self) -> None:
        with self._changed:
            now = self._clock()
            for job in self.in_state(*IN_HANDLER):
                excess = now - job.started - job.run._time_limit
                if excess >= 0:
                    self._cancel(job, "time-limit")
                    self._release_permit(job)
                if job.state == "canceled" and excess > _STOP_TIME:
                    job.state = "hung"
                    log.warning("the handler of %s ignores its time limit, so the job is no longer renewed", job)

    def expire(self, expiry: Callable[[HeldJob], float]) -> None:
        """Cancels the handlers whose job has gone without a renewal for its expiry time."""
        with self._changed:
            for job in self.in_state("running"):
                if self._clock() - job.renewed_at >= expiry(job):
                    self._cancel(job, "expired")

    # Reports.

    def _begin_report(self, job: HeldJob, report: Report) -> None:
        job.report = report
        job.reports_as = job.consumer
        job.state = "reporting"
        self._changed.notify_all()

    def reports(self) -> list[PendingReport]:
        """Returns the reports that may be sent now."""
        reports = []
        with self._changed:
            for job in self.in_state("reporting"):
                report = job.report
                # If the last read under a retired name brings the job again, a repeat would fail that attempt too.
                if report.kind == "fail" and job.reports_as != self._consumer:
                    if job.reports_as == self._reads_as:
                        continue
                    if job.ownership == "redelivered":
                        report = RELEASE
                reports.append(PendingReport(job, job.reports_as, report))
        return reports

    def replace_report(self, job: HeldJob, report: Report) -> None:
        with self._changed:
            job.report = report

    def on_confirmed(self, jobs: Iterable[HeldJob]) -> None:
        with self._changed:
            for job in jobs:
                self._complete(job)

    def _complete(self, job: HeldJob) -> None:
        """Ends a delivery that has neither a run nor a report left."""
        if job.ownership == "redelivered":
            self._wait_or_release(job)
        else:
            job.state = "removed"
            key = (job.queue, job.id)
            del self._held[key]
            self._removed_during_read.add(key)
            self._release_permit(job)
        self._changed.notify_all()

    def set_unconfirmed_reports(self, exist: bool) -> None:
        with self._changed:
            if self._has_unconfirmed_reports != exist:
                self._has_unconfirmed_reports = exist
                self._changed.notify_all()

    # Renewals.

    def renewals(self) -> list[Renewal]:
        with self._changed:
            jobs = self.select(lambda job: job.ownership != "lost" and job.state != "hung")
            return [Renewal(job, job.consumer, job.deliveries, job.state, self._clock()) for job in jobs]

    def on_renewal(self, renewal: Renewal, is_owned: bool) -> None:
        job = renewal.job
        with self._changed:
            if job.deliveries != renewal.deliveries:
                return
            if not is_owned:
                self._on_lost(job)
                return
            job.renewed_at = renewal.sent_at
            if renewal.state == "waiting" and job.state == "waiting":
                self._start(job)

    def _on_lost(self, job: HeldJob) -> None:
        job.ownership = "lost"
        if job.state == "waiting":
            self._complete(job)
        else:
            self._cancel(job, "lost")
            self._changed.notify_all()

    # Names and closing.

    def retire(self, name: str) -> None:
        """A request under this name got no reply. If it runs again or late, it must not affect later deliveries."""
        with self._changed:
            self.retired[name] = self._clock()
            if name == self._consumer:
                self._consumer = _new_name()

    def close(self) -> None:
        with self._changed:
            self.is_closing = True
            self.retire(self._consumer)
            for job in self.in_state("waiting"):
                self._begin_report(job, RELEASE)
            self._changed.notify_all()

    def cancel_all(self) -> None:
        with self._changed:
            for job in self._held.values():
                self._cancel(job, "closing")

    def abandon(self) -> None:
        """Gives up the jobs that are left at the end of closing."""
        with self._changed:
            for job in self._held.values():
                self._release_permit(job)
                if job.state in IN_HANDLER:
                    log.warning("the handler of %s has not stopped, so the job times out", job)
