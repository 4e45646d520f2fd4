"""The retry policy and the time limit of a worker or a route. Each is a constant, or a function of the job."""

from collections.abc import Callable

from .._retry_policy import RetryPolicy, refuse_async
from .._values.fields import Duration, seconds
from .._values.job import Job

RetryOption = RetryPolicy | Callable[[Job], RetryPolicy | None] | None
TimeLimitOption = Duration | Callable[[Job], Duration | None] | None


def _checked_retry(retry: object) -> RetryPolicy | None:
    if retry is None or isinstance(retry, RetryPolicy):
        return retry
    raise TypeError(f"retry needs a value such as RetryPolicy(attempts=3, delay=5), not {type(retry)}")


def _checked_limit(limit: Duration | None) -> float | None:
    if limit is None:
        return None
    if seconds(limit) <= 0:
        raise ValueError(f"a time limit must be positive, but is {limit}")
    return seconds(limit)


class HandlerOptions:
    def __init__(self, retry: RetryOption, time_limit: TimeLimitOption, owner: str) -> None:
        """Messages name the owner."""
        refuse_async("retry", retry)
        refuse_async("time_limit", time_limit)
        self.owner = owner
        self.constant_retry = None if callable(retry) else _checked_retry(retry)
        self._constant_time_limit = None if callable(time_limit) else _checked_limit(time_limit)
        self.has_time_limit = time_limit is not None
        self._retry = retry
        self._time_limit = time_limit

    def retry_of(self, job: Job) -> RetryPolicy | None:
        return _checked_retry(self._retry(job)) if callable(self._retry) else self.constant_retry

    def time_limit_of(self, job: Job) -> float | None:
        return _checked_limit(self._time_limit(job)) if callable(self._time_limit) else self._constant_time_limit
