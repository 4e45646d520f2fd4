"""Calls the handler for one job, and decides what the worker reports."""

import threading
import time
from collections.abc import Callable
from contextvars import copy_context
from functools import partial

from .._connection.link import back_off, despite_closing
from .._tracked.cluster_store import ClusterStore
from .._values.cancellation import CancelReason
from .._values.errors import JobsError, has_code, is_retriable
from .._values.fields import KEY
from .._values.job import Job, JobResult, Outcome
from .._values.log import log
from .._values.reasons import describe
from .._values.reference import Reference
from .announcement import Announcement, Listener, is_failure
from .confirmation import Answer
from .dispatcher import Dispatcher
from .held_job import HeldJob, parse_attempt
from .outcome import HUNG_REASON, failure, hang
from .receiver import Receiver
from .report import COMPLETE, FAIL, RELEASE, Report


class JobRun:
    def __init__(
        self, held: HeldJob, receiver: Receiver, listener: Listener | None, dead_job: Job | None = None
    ) -> None:
        self.job = dead_job or Job(held.queue, held.id, held.fields, attempt_reader(receiver, held), held.serial)
        self.targets: frozenset[str] = frozenset()  # The streams that the follow-ups of a deferred run go to.
        if held.serial is not None:
            job_id = Reference(held.serial, held.fields[KEY])
            self.job._last_progress = partial(_last_progress, receiver, self.job.queue, job_id)
        self._held = held
        self._receiver = receiver
        self._listener = listener
        self._outcome: Outcome = "failed"
        self._error: BaseException | None = None
        self._report: Report | None = FAIL  # This stays if the process runs out of memory.
        self._completion = COMPLETE
        self._cancellation: CancelReason | None = None
        self._is_overdue = False  # Whether the handler has ended after the worker had failed its job.
        self._duration = 0.0
        self._may_be_stored = False  # Whether a transaction with its follow-ups is in flight, or was not refused.
        self._announced = threading.Lock()  # The run's thread or the end of closing takes it, and never releases it.
        self._answer: Answer = "confirmed"  # That of a run without a report.

    def run(self, dispatcher: Dispatcher) -> JobsError | None:
        """Returns the refusal if the run is deferred. Nothing that a handler raises gets past, not even SystemExit."""
        refusal = None
        try:
            self._call_handler(dispatcher)
            if self._error is not None:
                self._fail(self._error, self._cancellation)
            elif self.job._follow_ups.jobs:
                refusal = self._finish_with_follow_ups()
            else:
                self._outcome = "done"
                self._report = self._completion
        except BaseException as error:
            log.warning("could not process the result of %s: %s", self.job, describe(error), exc_info=True)
        finally:
            if refusal is None and (announcement := self._end()):
                announcement.make_in_slot()
        return refusal

    def _dispatch(self, dispatcher: Dispatcher) -> None:
        dispatcher.call(self.job, self._receiver.policies.by_queue[self._held.queue])

    def _call_handler(self, dispatcher: Dispatcher) -> None:
        started = time.monotonic()
        try:
            self._dispatch(dispatcher)
        except BaseException as error:
            self._error = error
        self._duration = time.monotonic() - started
        self._cancellation = self._receiver.ledger.leave_handler(self._held)
        self._is_overdue = self._held.is_overdue
        if self.job._output is not None:
            self._completion = Report("complete", is_tracked=True, result=self.job._output.result)

    def release(self) -> None:
        self._outcome = "postponed"
        self._report = RELEASE

    def end_deferred(self) -> None:
        """It does not wait for the cluster's answer, because other deferred runs need this thread."""
        if announcement := self._end():
            announcement.make_later()

    def _end(self) -> Announcement | None:
        """Passes the report to the ledger. It returns the announcement if that must wait for the cluster's answer."""
        announcement = None
        try:
            if self._report is None:
                self._held.announce_unconfirmed = None  # A slow on_result must not look like an outage.
            elif self._error is not None:
                self._report = self._decide(self._report)
                self._on_decided(self._report, self._error)
            # Closing may end during the wait for the progress, and must not announce another outcome then.
            announcement = self._announcement(self._outcome, self._error)
            if self._report is not None:
                self._report = self._with_progress(self._report, waits=True)
            elif announcement:
                announcement.make(self._answer)
                announcement = None
        except BaseException as error:
            log.warning("could not process the result of %s: %s", self.job, describe(error), exc_info=True)
        finally:
            self._receiver.ledger.end_run(self._held, self._report, announcement.confirmation if announcement else None)
        return announcement

    def _announcement(self, outcome: Outcome, error: BaseException | None) -> Announcement | None:
        """Without one, nobody waits for the report, which can then share a command with others."""
        is_first = self._announced.acquire(blocking=False)
        listener = self._listener if is_first and not self._is_overdue else None
        logs_fate = is_first and self._cancellation is not None
        if listener is None and not logs_fate and not is_failure(outcome):
            return None
        return Announcement(self._receiver, JobResult(self.job, outcome, self._duration, error), listener, logs_fate)

    def _announce_unconfirmed(self) -> None:
        """Closing ends before the cluster has confirmed the follow-ups. While the receiver lasts, they are repeated."""
        is_repeated = self._held.state == "finishing" and not self._receiver.ended.is_set()
        if announcement := self._announcement("done", None):
            announcement.confirmation.settle("unknown" if self._may_be_stored or is_repeated else "lost")
            self._receiver.ledger.await_announcement(announcement.confirmation)
            announcement.make_later()

    def fail_as_hung(self) -> None:
        """Fails the job's delivery, from another thread than the handler's. Only the first failure is announced."""
        held, ledger = self._held, self._receiver.ledger
        error = TimeoutError(HUNG_REASON)
        outcome, undecided = hang(self.job, error)
        report = self._with_progress(self._decide(undecided), waits=False)
        result = JobResult(self.job, outcome, time.monotonic() - held.started, error)
        announcement = None if held.is_overdue else Announcement(self._receiver, result, self._listener, False)
        if not ledger.fail_as_hung(held, report, announcement.confirmation if announcement else None):
            return
        if announcement:
            announcement.make_in_new_thread()
        else:
            log.warning("%s was delivered again, and fails because its earlier handler has not stopped", self.job)
        self._on_decided(report, error)

    def _with_progress(self, report: Report, waits: bool) -> Report:
        """The job's next run may continue from its last progress."""
        if report.kind == "complete":
            return report
        return report._replace(progress=self._receiver.progress.unconfirmed(self._held, waits))

    def _decide(self, report: Report) -> Report:
        """Returns the report that the worker sends for an error."""
        return report

    def _on_decided(self, report: Report, error: BaseException) -> None:
        """Hears that the worker sends this report."""

    def _fail(self, error: BaseException, cancellation: CancelReason | None) -> None:
        self._error = error
        self._outcome, self._report = failure(self.job, error, "lost" if self._is_overdue else cancellation)

    def _finish_with_follow_ups(self) -> JobsError | None:
        """Retries through an outage. If the cluster works, but the follow-ups must wait, it returns the refusal."""
        self._held.announce_unconfirmed = partial(copy_context().run, self._announce_unconfirmed)
        outages = self._receiver.outages
        failures = 0
        try:
            while not self._receiver.ended.is_set():
                try:
                    self.store_follow_ups()
                    return None
                except JobsError as error:
                    if error.kind == "full" or has_code(error, "TRYAGAIN"):
                        self._defer()
                        return error
                    outages.on_failure(error)
                back_off(failures)
                failures += 1
        finally:
            outages.on_success()
        self._end_without_reply()
        return None

    def _defer(self) -> None:
        follow_ups = self.job._follow_ups
        self.targets = frozenset(job.stream for job in follow_ups.jobs)
        own_size = sum(len(value) for value in self._held.fields.values())
        self._receiver.ledger.defer(self._held, own_size + follow_ups.size)

    def store_follow_ups(self) -> None:
        """Sends the transaction once, and raises only if it should be repeated.

        With IFOWNER, it does everything or nothing, and a repeat after its commit gets CONFLICT.
        """
        despite_closing(self._store_follow_ups)

    def _store_follow_ups(self) -> None:
        held = self._held
        follow_ups = self.job._follow_ups.jobs
        policy = self._receiver.policies.by_queue[held.queue]
        acknowledgment = self._completion.completion(policy, held.consumer, [held.id])
        additions = [job.command() for job in follow_ups]
        may_be_stored_earlier = self._may_be_stored
        is_sent = False
        try:
            for job in follow_ups:
                self._receiver.setup.declare_if_lazy(job.queue)
            self._may_be_stored = True
            if self._receiver.ended.is_set():  # The run may have been announced as lost.
                raise JobsError("the worker has closed", kind="unavailable")
            is_sent = True
            self._receiver.link.transaction([acknowledgment, *additions])
        except JobsError as error:
            self._may_be_stored = may_be_stored_earlier or (is_sent and has_code(error, "UNCERTAIN"))
            if is_retriable(error):
                raise
            if has_code(error, "CONFLICT"):
                self._end_without_reply()
            elif is_sent and (fallback := self._completion.fallback(self.job, error)):
                self._completion = fallback
                self.store_follow_ups()
            else:
                self._fail(error, None)
        else:
            self._end_without_report("done")
            self._receiver.warnings.on_added(follow_ups)

    def _end_without_reply(self) -> None:
        """The cluster has not confirmed the transaction, and no repeat can change that."""
        self._end_without_report("done" if self._may_be_stored else "lost")
        self._answer = "unknown" if self._may_be_stored else "lost"

    def _end_without_report(self, outcome: Outcome) -> None:
        self._outcome = outcome
        self._report = None


def attempt_reader(receiver: Receiver, held: HeldJob) -> Callable[[], int]:
    """The result does not refer to the held job, because a cycle would keep its fields in memory for longer."""
    command = held.attempt_command(receiver.policies.group)
    return lambda: parse_attempt(despite_closing(lambda: receiver.link.ask(*command)))


def _last_progress(receiver: Receiver, queue: str, job_id: Reference) -> object:
    store = ClusterStore(queue, None, receiver.link, receiver.setup)
    return despite_closing(lambda: store.last_progress(job_id))
