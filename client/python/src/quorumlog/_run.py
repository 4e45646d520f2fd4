"""Calls the handler for one job, and decides what the worker reports."""

import inspect
import time
from collections.abc import Callable
from functools import partial

from ._errors import JobsError, Postpone, Reject, Retry, has_code, is_retriable
from ._fields import millis
from ._held_job import Cancellation, HeldJob
from ._job import Job, JobResult, Outcome
from ._link import back_off, log
from ._reasons import describe
from ._receiver import Receiver
from ._report import COMPLETE, FAIL, RELEASE, Report

_LONGEST_DELAY = 366 * 86_400


class JobRun:
    def __init__(self, held: HeldJob, receiver: Receiver, listener: Callable[[JobResult], object]) -> None:
        # The job does not refer to this object, because a cycle would keep its fields in memory for longer.
        self.job = Job(held.queue, held.id, held.fields, partial(_attempt, receiver, held.queue, held.id))
        self._held = held
        self._receiver = receiver
        self._listener = listener
        self._outcome: Outcome = "done"
        self._error: BaseException | None = None
        self._report: Report | None = FAIL  # This stays if the process runs out of memory.

    def run(self, handler: Callable[[Job], object]) -> None:
        """Nothing that a handler raises gets past this method, not even SystemExit."""
        started = time.monotonic()
        try:
            returned = handler(self.job)
            if inspect.isawaitable(returned):
                raise TypeError("the handler has returned an awaitable; pass that to asyncio.run")
        except BaseException as error:
            self._error = error
        duration = time.monotonic() - started
        cancellation = self._receiver.ledger.leave_handler(self._held)
        try:
            if self._error is not None:
                self._fail(self._error, cancellation)
            elif self.job._follow_ups:
                self._finish_with_follow_ups()
            else:
                self._report = COMPLETE
            self._listener(JobResult(self.job, self._outcome, duration, self._error))
        except BaseException:
            log.warning("could not process the result of %s", self.job, exc_info=True)
        finally:
            self._receiver.ledger.end_run(self._held, self._report)

    def _fail(self, error: BaseException, cancellation: Cancellation | None) -> None:
        self._error = error
        self._outcome, self._report = _failure(error, cancellation)
        if self._outcome in ("failed", "rejected"):
            log.warning("%s has failed", self.job, exc_info=error)

    def _finish_with_follow_ups(self) -> None:
        try:
            self._outcome = self._store_follow_ups()
            self._report = None
        except JobsError as refusal:
            self._fail(refusal, None)
        finally:
            self._receiver.outages.on_success()

    def _store_follow_ups(self) -> Outcome:
        """With IFOWNER, the transaction does everything or nothing, and a repeat after its commit gets CONFLICT."""
        held = self._held
        receiver = self._receiver
        additions = [follow_up.command() for follow_up in self.job._follow_ups]
        may_have_run = False
        failures = 0
        while not receiver.ended.is_set():
            acknowledgment = ["XACK", held.queue, receiver.policies.group, "IFOWNER", held.consumer, held.id]
            try:
                receiver.link.transaction([acknowledgment, *additions])
                return "done"
            except JobsError as error:
                if has_code(error, "CONFLICT"):
                    return "done" if may_have_run else "lost"
                if not is_retriable(error):
                    raise
                may_have_run |= has_code(error, "UNCERTAIN")
                receiver.outages.on_failure(error)
            back_off(failures)
            failures += 1
        return "lost"


def _attempt(receiver: Receiver, queue: str, job_id: str) -> int:
    found = receiver.link.ask("XPENDING", queue, receiver.policies.group, job_id, job_id, 1)
    return int(found[0][3]) if found else 0


def _failure(error: BaseException, cancellation: Cancellation | None) -> tuple[Outcome, Report | None]:
    if cancellation == "lost":
        return "lost", None
    if isinstance(error, Postpone):
        return "postponed", Report("release", _delay_ms(error))
    if isinstance(error, Retry):
        return "failed", Report("fail", _delay_ms(error), describe(error))
    if isinstance(error, Reject):
        return "rejected", Report("reject", reason=describe(error))
    if cancellation == "closing":
        return "postponed", RELEASE
    prefix = "the time limit is over: " if cancellation else ""
    return "failed", Report("fail", reason=prefix + describe(error))


def _delay_ms(error: Postpone | Retry) -> int:
    return millis(min(error.delay, _LONGEST_DELAY))
