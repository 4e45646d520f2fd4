"""Calls the handler for one job, and decides what the worker reports."""

import inspect
import time
from collections.abc import Callable

from ._errors import JobsError, Postpone, Reject, Retry, has, is_outage
from ._fields import millis
from ._job import Job, JobResult, Outcome
from ._ledger import DONE, GIVE_BACK, Cancellation, Held, Report
from ._link import back_off, log
from ._reasons import describe, reason
from ._receiver import Receiver

_LONGEST_DELAY = 366 * 86_400


def run(
    held: Held, job: Job, receiver: Receiver, handler: Callable[[Job], object], listener: Callable[[JobResult], object]
) -> None:
    """Nothing that a handler raises gets past it, not even SystemExit."""
    started = time.monotonic()
    error: BaseException | None = None
    try:
        if inspect.isawaitable(handler(job)):
            raise TypeError("the handler has returned an awaitable; pass that to asyncio.run")
    except BaseException as raised:
        error = raised
    duration = time.monotonic() - started
    cancellation = receiver.ledger.leave_handler(held, job)
    outcome: Outcome = "done"
    report: Report | None = DONE if error is None and not job._follow_ups else ("FAIL",)
    try:
        if error is None and job._follow_ups:
            try:
                outcome, report = _finish_with_follow_ups(held, job, receiver), None
            except JobsError as refusal:
                error, cancellation = refusal, None
            finally:
                receiver.set_outage(None)
        if error is not None:
            outcome, report = _failure(error, cancellation)
        if outcome in ("failed", "rejected"):
            log.warning("%s has failed", job, exc_info=error)
        listener(JobResult(job, outcome, duration, error))
    except BaseException:
        log.warning("could not process the result of %s", job, exc_info=True)
    finally:
        receiver.ledger.end_run(held, report)


def _failure(error: BaseException, cancellation: Cancellation | None) -> tuple[Outcome, Report | None]:
    if cancellation == "lost":
        return "lost", None
    if isinstance(error, Postpone):
        return "postponed", ("SILENT", "DELAY", millis(min(error.delay, _LONGEST_DELAY)))
    if isinstance(error, Retry):
        return "failed", ("FAIL", "DELAY", millis(min(error.delay, _LONGEST_DELAY)), *reason(describe(error)))
    if isinstance(error, Reject):
        return "rejected", ("FATAL", *reason(describe(error)))
    if cancellation == "closing":
        return "postponed", GIVE_BACK
    prefix = "the time limit is over: " if cancellation else ""
    return "failed", ("FAIL", *reason(prefix + describe(error)))


def _finish_with_follow_ups(held: Held, job: Job, receiver: Receiver) -> Outcome:
    """With IFOWNER, the transaction does everything or nothing, and a repeat after its commit gets CONFLICT."""
    may_have_run, failures = False, 0
    while not receiver.ended.is_set():
        acknowledgment = ["XACK", job.queue, receiver.group, "IFOWNER", held.consumer, job.id]
        try:
            receiver.link.transaction([acknowledgment, *(each.command() for each in job._follow_ups)])
            return "done"
        except JobsError as error:
            if has(error, "CONFLICT"):
                return "done" if may_have_run else "lost"
            if not is_outage(error):
                raise
            may_have_run |= has(error, "UNCERTAIN")
            receiver.set_outage(error)
        back_off(failures)
        failures += 1
    return "lost"
