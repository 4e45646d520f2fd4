"""The state that a worker's threads share: its jobs and consumer names. It decides what may run, and does no I/O."""

import os
import socket
import threading
import time
import uuid
from collections import defaultdict, deque
from collections.abc import Callable, Iterable

from .._connection.link import T
from .._values.cancellation import CancelReason
from .._values.job import Job
from .._values.log import log
from .confirmation import Confirmation
from .held_job import (
    EXPLANATIONS,
    IN_HANDLER,
    UNSTARTED,
    WITH_SLOT,
    HeldJob,
    Moment,
    PendingReport,
    Renewal,
    State,
)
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


def _may_fail_as_hung(job: HeldJob) -> bool:
    return job.state == "hung" and job.ownership != "lost" and not job.reports


class Ledger:
    def __init__(
        self,
        slots: int,
        starter: Callable[[HeldJob], Job],
        clock: Callable[[], float] = time.monotonic,
        permit: Permit = PROCESS_PERMIT,
        wall_clock: Callable[[], float] = time.time,
    ) -> None:
        """The starter makes another thread run a job."""
        self.slots = slots
        self.stop_time = _STOP_TIME
        self.is_closing = False
        self.retired: dict[str, float] = {}  # The names under which it no longer reads, and since when.
        self._starter = starter
        self._clock = clock
        self._wall_clock = wall_clock
        self._permit = permit
        self._isolated: HeldJob | None = None  # The job that holds the permit.
        self._deferred_bytes: dict[HeldJob, int] = {}
        self._changed = threading.Condition()
        self._held: dict[tuple[str, str], HeldJob] = {}
        self._ready: deque[HeldJob] = deque()  # In order. Some may have left that state.
        self._active: set[HeldJob] = set()
        self._confirmations: set[Confirmation] = set()  # Their runs have yet to announce their outcomes.
        self._confirmations_with_slot: set[Confirmation] = set()
        self._removed_during_read: set[tuple[str, str]] = set()
        self._consumer = _new_name()
        self._reads_as: str | None = None  # The name of the outstanding read.
        self._read_at = self._moment()
        self._has_unconfirmed_reports = False
        self._is_abandoned = False

    def _moment(self) -> Moment:
        return Moment(self._clock(), self._wall_clock())

    def wait(self, condition: Callable[[], T], most: float | None) -> T:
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

    def current_name(self) -> str | None:
        """Returns the consumer's name, unless the worker closes."""
        with self._changed:
            return None if self.is_closing else self._consumer

    def begin_read(self) -> str:
        """Returns the consumer's name."""
        with self._changed:
            self._removed_during_read.clear()
            self._reads_as = self._consumer
            self._read_at = self._moment()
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
                job.proven_at = self._read_at
                if job is not delivered:
                    self._on_redelivered(job, delivered.consumer)
                elif self._may_start(job) and key not in self._removed_during_read:
                    self._make_ready(job)
                else:
                    # A report that crossed the read may have ended this delivery already.
                    self._wait_or_release(job)

    def _on_redelivered(self, job: HeldJob, name: str) -> None:
        job.consumer = name
        job.deliveries += 1
        job.attempt = 0
        job.hung_at = job.renewed_at
        if job.state in UNSTARTED:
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

    def _make_ready(self, job: HeldJob) -> None:
        job.state = "ready"
        self._ready.append(job)
        self._start_ready_jobs()

    def _start_ready_jobs(self) -> None:
        while self._ready and self._has_free_slot():
            job = self._ready.popleft()
            if job.state != "ready":
                continue
            if self.may_have_timed_out(job):
                self._wait_or_release(job)
            else:
                self._start(job)

    def _has_free_slot(self) -> bool:
        """Only confirmations hold a job back, because a read counts all else. Celery may have resized meanwhile."""
        waiting = len(self._confirmations_with_slot)
        return waiting == 0 or waiting + len(self._active) < self.slots

    def may_have_timed_out(self, job: HeldJob) -> bool:
        return self._moment().since(job.proven_at) >= job.timeout

    def _start(self, job: HeldJob) -> None:
        self._active.add(job)
        job.cancellation = None
        job.is_overdue = False
        job.started = self._clock()
        job.run = self._starter(job)
        job.state = "running"

    def leave_handler(self, job: HeldJob) -> CancelReason | None:
        """Returns why the run was canceled."""
        with self._changed:
            job.state = "finishing"
            job.run._has_ended = True
            if self.is_closing:
                self._changed.notify_all()
            return job.cancellation

    def defer(self, job: HeldJob, size: int) -> None:
        """Frees the slot and the permit of a job whose follow-ups must wait, which can take days."""
        with self._changed:
            job.state = "deferred"
            if job.ownership == "redelivered":
                job.ownership = "owned"
            self._deferred_bytes[job] = size
            self._release_permit(job)
            self._active.discard(job)
            self._start_ready_jobs()
            self._changed.notify_all()

    def end_run(self, job: HeldJob, report: Report | None, confirmation: Confirmation | None = None) -> None:
        """Frees the job's slot, or passes it to the report's confirmation, for which `on_announced` must follow.

        The report is None if the cluster needs none.
        """
        with self._changed:
            self._deferred_bytes.pop(job, None)
            job.announce_unconfirmed = None
            if confirmation is not None and job in self._active:
                self._confirmations_with_slot.add(confirmation)
            self._active.discard(job)
            if report is not None:
                # An expired job has timed out, so a read that overtook its report would use an attempt.
                self._has_unconfirmed_reports |= job.cancellation == "expired"
                self._begin_report(job, report, confirmation)
            elif job.reports:
                job.state = "reporting"
                self._changed.notify_all()
            else:
                self._complete(job)
            self._start_ready_jobs()

    def await_announcement(self, confirmation: Confirmation) -> None:
        """Adds a confirmation that has no report, and for which `on_announced` must follow."""
        with self._changed:
            self._confirmations.add(confirmation)

    def on_announced(self, confirmation: Confirmation) -> None:
        """The run has logged its end, and called on_result."""
        with self._changed:
            self._confirmations.discard(confirmation)
            self._confirmations_with_slot.discard(confirmation)
            self._start_ready_jobs()
            if self.is_closing:
                self._changed.notify_all()

    def are_all_announced(self) -> bool:
        return not self._confirmations

    def _cancel(self, job: HeldJob, cause: CancelReason) -> None:
        """The first cause stays, unless the job is lost, because its failure must then not be reported."""
        if job.state == "running":
            job.state = "canceled"
        elif job.state not in IN_HANDLER or job.is_overdue or cause != "lost":
            return
        job.cancellation = cause
        job.run._cancellation.request(cause)
        log.warning("the handler of %s is canceled, because %s", job, EXPLANATIONS[cause])

    def enforce_time_limits(self) -> None:
        with self._changed:
            now = self._clock()
            for job in self.in_state(*IN_HANDLER):
                excess = now - job.started - job.run._time_limit
                if excess >= 0:
                    self._cancel(job, "time-limit")
                    self._release_permit(job)
                if job.state == "canceled" and excess > self.stop_time:
                    job.state = "hung"
                    job.hung_at = now
                    log.warning("the handler of %s ignores its time limit, so the job fails unless it ends soon", job)

    def hung_too_long(self, longest_hang: Callable[[HeldJob], float]) -> list[HeldJob]:
        """Returns the hung jobs whose deliveries the worker should fail now."""
        return self.select(lambda job: _may_fail_as_hung(job) and self._clock() - job.hung_at >= longest_hang(job))

    def fail_as_hung(self, job: HeldJob, report: Report, confirmation: Confirmation | None) -> bool:
        """Ends the delivery of a job whose handler keeps its slot. It returns False if that is no longer due."""
        with self._changed:
            if not _may_fail_as_hung(job):
                return False
            job.is_overdue = True
            job.ownership = "owned"
            self._add_report(job, report, confirmation)
            return True

    def expire(self, expiry: Callable[[HeldJob], float]) -> None:
        """Cancels the handlers whose job has gone without a renewal for its expiry time."""
        with self._changed:
            for job in self.in_state("running"):
                if self._clock() - job.renewed_at >= expiry(job):
                    self._cancel(job, "expired")

    # Reports.

    def _begin_report(self, job: HeldJob, report: Report, confirmation: Confirmation | None = None) -> None:
        job.state = "reporting"
        self._add_report(job, report, confirmation)

    def _add_report(self, job: HeldJob, report: Report, confirmation: Confirmation | None) -> None:
        job.reports.append(PendingReport(job, job.consumer, report, confirmation))
        if confirmation is not None:
            self._confirmations.add(confirmation)
            if self._is_abandoned:
                confirmation.settle("lost")
        self._changed.notify_all()

    def reports(self) -> list[PendingReport]:
        """Returns the reports that may be sent now."""
        reports: list[PendingReport] = []
        with self._changed:
            if self._is_abandoned:  # A run may have announced that its report has had no effect.
                return reports
            for pending in [job.reports[0] for job in self._held.values() if job.reports]:
                # If the last read under a retired name brings the job again, a repeat would fail that attempt too.
                if pending.report.kind == "fail" and pending.consumer != self._consumer:
                    if pending.consumer == self._reads_as:
                        continue
                    if pending.job.ownership == "redelivered":
                        pending = pending._replace(report=RELEASE._replace(progress=pending.report.progress))
                reports.append(pending)
        return reports

    def replace_report(self, job: HeldJob, report: Report) -> None:
        with self._changed:
            job.reports[0] = job.reports[0]._replace(report=report)

    def on_confirmed(self, jobs: Iterable[HeldJob], has_effect: bool) -> None:
        """The cluster has given its final answer to the first report of each job."""
        with self._changed:
            for job in jobs:
                if confirmation := job.reports.pop(0).confirmation:
                    confirmation.on_reply(has_effect)
                if job.state == "reporting" and not job.reports:
                    self._complete(job)
                else:
                    if job.ownership == "owned":
                        job.ownership = "lost"
                    self._changed.notify_all()

    def on_uncertain(self, pending: PendingReport) -> None:
        """A report got no reply, and will be repeated."""
        with self._changed:
            if pending.confirmation is not None:
                pending.confirmation.is_uncertain = True
            self.retire(pending.consumer)

    def on_cluster_full(self) -> None:
        """Frees the slots of the runs that wait for an answer, because only further jobs can empty the cluster."""
        with self._changed:
            for confirmation in self._confirmations:
                if confirmation.answer is None:
                    self._confirmations_with_slot.discard(confirmation)
                    confirmation.postpone()
            self._start_ready_jobs()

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
            jobs = self.select(lambda job: job.ownership != "lost")
            sent_at = self._moment()
            return [Renewal(job, job.consumer, job.deliveries, job.state, sent_at) for job in jobs]

    def on_renewal(self, renewal: Renewal, is_owned: bool) -> None:
        job = renewal.job
        with self._changed:
            if job.deliveries != renewal.deliveries:
                return
            if not is_owned:
                self._on_lost(job)
                return
            job.renewed_at = renewal.sent_at.monotonic
            job.proven_at = renewal.sent_at
            if renewal.state == "waiting" and job.state == "waiting":
                self._make_ready(job)

    def _on_lost(self, job: HeldJob) -> None:
        job.ownership = "lost"
        if job.state in UNSTARTED:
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
            for job in self.in_state(*UNSTARTED):
                self._begin_report(job, RELEASE)
            self._changed.notify_all()

    def cancel_all(self) -> None:
        with self._changed:
            for job in self._held.values():
                self._cancel(job, "closing")

    def end_closing(self) -> None:
        """No run waits any longer for the answer to its report. Handlers that still run keep their jobs."""
        with self._changed:
            self._stop_waiting()
            for job in self._held.values():
                self._release_permit(job)
                if job.state in IN_HANDLER and job.ownership != "lost" and not job.is_overdue:
                    message = "the handler of %s has not stopped, so the job is renewed while this process lives"
                    log.warning(message, job)

    def needs_cluster(self) -> bool:
        return bool(self.select(lambda job: job.needs_cluster))

    def abandon(self) -> None:
        """The worker sends nothing from now on."""
        with self._changed:
            self._is_abandoned = True
            self._stop_waiting()

    def _stop_waiting(self) -> None:
        for confirmation in self._confirmations:
            confirmation.settle("unknown")
