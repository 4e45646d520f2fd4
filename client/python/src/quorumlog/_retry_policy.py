"""Decides how often, and after which delays, a handler's failures are retried.

This module must keep its name, because a pickled RetryPolicy contains it.
"""

import inspect
import math
from collections.abc import Callable, Collection
from dataclasses import dataclass

from ._values.errors import Retry
from ._values.fields import Duration, millis, seconds

LONGEST_DELAY = 366 * 86_400
_MAX_DOUBLINGS = 64  # So many take any delay beyond the longest one.


def _check(holds: bool, expectation: str, value: object) -> None:
    if not holds:
        raise ValueError(f"in a retry policy, {expectation}, but is {value!r}")


def refuse_async(option: str, value: object) -> None:
    if inspect.iscoroutinefunction(value):
        raise TypeError(f"the function for {option} must not be async")


def _are_error_classes(values: object) -> bool:
    if not isinstance(values, Collection):
        return False
    return all(isinstance(each, type) and issubclass(each, BaseException) for each in values)


@dataclass(frozen=True, kw_only=True)
class RetryPolicy:
    """How a handler's failures are retried. It changes neither the queue's timeout, nor what happens after a crash.

    `delay` is the first delay, which doubles with each attempt, or a function that returns the delay for a failed
    attempt's number and error. Each delay is cut to `max_delay`, and then grows by a random share of up to `jitter`.

    A failure is final after `attempts`, for which the queue's are both the default and the upper limit. A worker raises
    that limit for a constant policy, unless its client has declared it. An error of one of the classes in `reject_on`
    is final at once.
    """

    delay: Duration | Callable[[int, BaseException], Duration]
    attempts: int | None = None
    max_delay: Duration = math.inf
    jitter: float = 0.25
    reject_on: Collection[type[BaseException]] = ()

    def __post_init__(self) -> None:
        if self.attempts is not None:
            is_count = isinstance(self.attempts, int) and self.attempts > 0
            _check(is_count, "attempts must be a positive whole number", self.attempts)
        _check(self.delay is not None, "delay must be a duration or a function", self.delay)
        refuse_async("delay", self.delay)
        first_delay = 0 if callable(self.delay) else seconds(self.delay)
        _check(first_delay >= 0, "delay must not be negative", self.delay)
        _check(seconds(self.max_delay) >= first_delay, "max_delay must not be below delay", self.max_delay)
        _check(0 <= self.jitter <= 1, "jitter must be from 0 to 1", self.jitter)
        _check(_are_error_classes(self.reject_on), "reject_on must be a list of exception classes", self.reject_on)

    def _rejects(self, error: BaseException) -> bool:
        return not isinstance(error, Retry) and isinstance(error, tuple(self.reject_on))

    def _is_exhausted(self, attempt: int) -> bool:
        return self.attempts is not None and attempt >= self.attempts

    def _delay_ms_after(self, attempt: int, error: BaseException, random: float) -> int:
        """The jitter comes after max_delay, so that the jobs that have reached it still spread."""
        if callable(self.delay):
            grown = seconds(self.delay(attempt, error))
        else:
            grown = seconds(self.delay) * 2 ** min(attempt - 1, _MAX_DOUBLINGS)
        _check(grown >= 0, "delay must not be negative", grown)
        capped = min(grown, seconds(self.max_delay))
        return millis(min(capped * (1 + self.jitter * random), LONGEST_DELAY))
