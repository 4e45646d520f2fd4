"""The checked arguments of `Jobs.worker`."""

from collections.abc import Callable
from dataclasses import dataclass

from .._job import Handler, JobResult
from .handler_options import HandlerOptions

_DEFAULT_DEAD_TIME_LIMIT = 300


@dataclass(frozen=True, kw_only=True)
class WorkerOptions:
    handler_options: HandlerOptions
    grace_period: float
    rotates: bool
    concurrency: int = 1
    fails_when_hung: bool = False
    listener: Callable[[JobResult], object] = lambda result: None
    on_dead: Handler | None = None

    def for_dead_jobs(self) -> "WorkerOptions":
        """Returns the options of the second worker, which calls on_dead."""
        time_limit = self.handler_options.constant_time_limit or _DEFAULT_DEAD_TIME_LIMIT
        handler_options = HandlerOptions(None, time_limit, "the worker")
        return WorkerOptions(handler_options=handler_options, grace_period=self.grace_period, rotates=True)
