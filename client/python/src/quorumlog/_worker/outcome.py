"""Decides what a worker reports for a handler that has raised, or that hangs."""

from functools import partial

from .._retry_policy import LONGEST_DELAY, RetryPolicy
from .._values.cancellation import CancelReason
from .._values.errors import Postpone, Reject, Retry
from .._values.fields import millis
from .._values.job import Job, Outcome
from .._values.log import log
from .._values.reasons import describe, with_details
from .._values.stacks import stack_of
from .report import RELEASE, Report

_TIME_LIMIT_PREFIX = "the time limit is over: "
HUNG_REASON = _TIME_LIMIT_PREFIX + "the handler has not stopped"


def failure(job: Job, error: BaseException, cancellation: CancelReason | None) -> tuple[Outcome, Report | None]:
    if cancellation == "lost":
        return "lost", None
    outcome, report = _without_policy(error, cancellation)
    if report.reason:
        report = report._replace(reason=with_details(report.reason, job._failure_details), stack=stack_of(error))
    return _with_policy(job, error, outcome, report)


def hang(job: Job, error: BaseException) -> tuple[Outcome, Report]:
    return _with_policy(job, error, "failed", Report("fail", reason=HUNG_REASON, stack=stack_of(error)))


def _with_policy(job: Job, error: BaseException, outcome: Outcome, report: Report) -> tuple[Outcome, Report]:
    # A job that this worker can't read keeps the queue's policy, so that a newer one can get it.
    if job._retry is None or report.kind == "release" or job._is_unreadable(error):
        return outcome, report
    report = report._replace(policy_attempts=job._retry.attempts)
    if report.kind == "reject" or job._retry._rejects(error):
        return "rejected", _as_final(report)
    return outcome, report._replace(for_attempt=partial(_under_policy, job._retry, job, error))


def _as_final(report: Report) -> Report:
    return report._replace(kind="reject", delay_ms=None)


def _without_policy(error: BaseException, cancellation: CancelReason | None) -> tuple[Outcome, Report]:
    if isinstance(error, Postpone):
        return "postponed", Report("release", _delay_ms(error))
    if isinstance(error, Retry):
        return "failed", Report("fail", _delay_ms(error), describe(error))
    if isinstance(error, Reject):
        return "rejected", Report("reject", reason=describe(error))
    if cancellation in ("closing", "expired"):
        return "postponed", RELEASE
    prefix = _TIME_LIMIT_PREFIX if cancellation else ""
    return "failed", Report("fail", reason=prefix + describe(error))


def _delay_ms(error: Postpone | Retry) -> int:
    return millis(min(error.delay, LONGEST_DELAY))


def _under_policy(
    retry: RetryPolicy, job: Job, error: BaseException, report: Report, attempt: int, random: float
) -> Report:
    if retry._is_exhausted(attempt):
        return _as_final(report)
    if report.delay_ms is not None or attempt >= job._queue_attempts:
        return report
    try:
        return report._replace(delay_ms=retry._delay_ms_after(attempt, error, random))
    except BaseException as raised:
        message = "could not get the retry delay of %s, so the queue's backoff applies: %s"
        log.warning(message, job, describe(raised), exc_info=True)
        return report
