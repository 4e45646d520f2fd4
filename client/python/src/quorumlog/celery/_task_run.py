"""Ensures that each task that Celery gives to its pool frees its place, and is acknowledged or fails its attempt."""

import contextlib
import functools
import math
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from billiard.einfo import ExceptionInfo
from celery.exceptions import Reject, Retry
from celery.worker import state

from .._values.credentials import mask_credentials
from .._values.log import log
from .._values.reasons import describe
from .._values.stacks import stack_of
from .._worker.report import RELEASE, Report
from ._calls import TaskNotSentError, TaskTooLargeError, caller, give_up_at
from ._deliveries import Deliveries
from ._pool import Pool

_TIME_LIMIT_MARGIN = 15  # One attempt to reach the cluster can take this many seconds.


class _FailedAttempt(NamedTuple):
    reason: str
    stack: str | None = None


def _run(
    acks_late: bool, has_process: bool, patience: float, trace: Callable[..., Any], *arguments: Any, **options: Any
) -> Any:
    """Runs in the pool. Celery's tracer raises if it can't record the outcome, as without its result backend."""
    token = caller.set("task with acks_late" if acks_late else "worker")
    time_token = give_up_at.set(time.monotonic() + patience)
    try:
        result = trace(*arguments, **options)
    except Exception as error:
        if acks_late:
            return _failed_attempt(error)
        if has_process:
            raise
        return ExceptionInfo()  # The other pools would call none of their callbacks.
    finally:
        caller.reset(token)
        give_up_at.reset(time_token)
    has_failed, details, _ = result
    if not has_failed:
        return result
    details.ended_at = time.monotonic()  # All processes share this clock.
    return _with_send_failure(result)


def _error_of(details: Any) -> Any:
    return getattr(details.exception, "exc", details.exception)


def _with_send_failure(result: tuple[int, Any, float]) -> Any:
    """Replaces the result of a task that Celery would reject because it could not send another one."""
    _, details, _ = result
    error = _error_of(details)
    if type(error) is Reject:  # Task.retry raises this, which would make a dead letter.
        error = error.reason
        if isinstance(error, TaskTooLargeError):
            return ExceptionInfo((type(error), error, error.__traceback__))
    return _failed_attempt(error) if isinstance(error, TaskNotSentError) else result


def _has_finished(result: Any, canceled_at: float) -> bool:
    """Returns whether a canceled task has an outcome of its own, so that giving it back would repeat it."""
    if isinstance(result, _FailedAttempt | ExceptionInfo):
        return False
    has_failed, details, runtime = result
    if has_failed:  # During a soft shutdown, prefork reads no results, so it also cancels tasks that have ended.
        return details.ended_at < canceled_at or isinstance(_error_of(details), Retry)
    return runtime is not None  # A green pool reports a killed task as a success without a runtime.


def _failed_attempt(error: Exception) -> _FailedAttempt:
    return _FailedAttempt(mask_credentials(f"{type(error).__name__}: {error}"), stack_of(error))


class TaskRun:
    """Stands between the pool and the callbacks of one request, in the worker's main process."""

    def __init__(self, request: Any, pool: Pool, options: dict[str, Any]) -> None:
        self._request = request
        self._pool = pool
        self._options = options
        self._deliveries: Deliveries = request.message.channel.deliveries
        self._tag = request.message.delivery_tag

    def submit(self, apply_async: Callable[..., Any], trace: Callable[..., Any], *arguments: Any) -> Any:
        options = {**self._options, "callback": self._on_returned, "error_callback": self._on_raised}
        if not self._pool.has_processes:
            options.update(accept_callback=self._on_accepted, timeout_callback=self._on_timeout)
        target = functools.partial(
            _run, self._request.task.acks_late, self._pool.has_processes, self._patience(), trace
        )
        return apply_async(target, *arguments, **options)

    def _patience(self) -> float:
        """At its time limit, Celery would acknowledge a task whose successor is unsent, so it must fail before."""
        if not self._request.task.acks_late:
            return math.inf
        limit = self._pool.time_limit(self._options)
        return max(limit / 2, limit - _TIME_LIMIT_MARGIN)

    def _on_accepted(self, *arguments: Any) -> None:
        # Without acks_late, this acknowledges the task. One that holds the GIL would keep that from being sent.
        with self._deliveries.confirming_report(self._tag):
            try:
                self._options["accept_callback"](*arguments)
            except Exception as error:  # The pool then neither runs the task nor calls another callback.
                self._fail(_failed_attempt(error))
                raise

    def _on_returned(self, result: Any, **details: Any) -> None:
        with self._ending():
            if self._is_canceled() and not _has_finished(result, self._pool.canceled_at):
                self._release()
            elif isinstance(result, _FailedAttempt):
                self._fail(result)
            elif isinstance(result, ExceptionInfo):  # A pool passes this too, as after sys.exit() in a thread.
                self._options["error_callback"](result)
            else:
                self._options["callback"](result, **details)

    def _on_raised(self, *arguments: Any, **details: Any) -> None:
        with self._ending():
            # From billiard 4.3 on, a terminated process reports its SystemExit, which Celery would record as a failure.
            if self._is_canceled() or self._request in self._pool.terminated_requests:
                self._release()
            else:
                self._options["error_callback"](*arguments, **details)

    def _on_timeout(self, soft: bool, timeout: float) -> None:
        with self._ending():
            self._options["timeout_callback"](soft, timeout)
            if not soft:  # Only the prefork pool calls another callback after this one.
                self._fail(_FailedAttempt(f"the task has exceeded its time limit of {timeout} seconds"))

    @contextlib.contextmanager
    def _ending(self) -> Iterator[None]:
        try:
            yield
        except Exception as error:
            log.exception("Celery cannot record the end of the task %s: %s", self._request, describe(error))
            self._fail(_failed_attempt(error))
        self._deliveries.on_task_ended()

    def _is_canceled(self) -> bool:
        return self._pool.has_canceled_tasks and not self._request.acknowledged

    def _release(self) -> None:
        state.task_ready(self._request)
        self._deliveries.report(self._tag, RELEASE)

    def _fail(self, attempt: _FailedAttempt) -> None:
        state.task_ready(self._request)
        if not self._request.acknowledged:
            log.warning("the task %s has failed its attempt: %s", self._request, attempt.reason)
            self._deliveries.report(self._tag, Report("fail", reason=attempt.reason, stack=attempt.stack))
            self._request.reject(requeue=True)  # This only sends the event.
