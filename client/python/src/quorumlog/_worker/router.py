"""Chooses a handler by a job's type."""

from collections.abc import Callable
from typing import Any, NamedTuple, Protocol, TypeVar, overload

from .._connection.link import T
from .._values.job import DeadJob, Handler, Job, check_handler, shown_type
from .._values.job_type import JobType
from .handler_options import HandlerOptions, RetryOption, TimeLimitOption

_Payload = TypeVar("_Payload", covariant=True)


class _Decorator(Protocol[_Payload]):
    def __call__(self, handler: Callable[[_Payload, Job], T], /) -> Callable[[Any, Job], T]: ...


class _Route(NamedTuple):
    handler: Handler
    options: HandlerOptions


class JobRouter:
    """A handler that passes each job to the handler of its type.

    A job without a handler fails its attempt, and is retried, because a newer worker may know its type. A dead job
    without a handler is skipped. A route's `retry` and `time_limit` replace those of its worker.
    """

    def __init__(self) -> None:
        self._handlers: dict[str | None, _Route] = {}
        self._fallback: _Route | None = None

    @overload
    def on(
        self, job_type: JobType[T], *, retry: RetryOption = None, time_limit: TimeLimitOption = None
    ) -> _Decorator[T]: ...

    @overload
    def on(
        self,
        job_type: JobType[T],
        handler: Callable[[T, Job], object],
        *,
        retry: RetryOption = None,
        time_limit: TimeLimitOption = None,
    ) -> "JobRouter": ...

    def on(
        self,
        job_type: JobType[T],
        handler: Callable[[T, Job], object] | None = None,
        *,
        retry: RetryOption = None,
        time_limit: TimeLimitOption = None,
    ) -> object:
        """Sets a type's handler, which gets the payload and the job. Without a handler, it returns a decorator."""
        options = HandlerOptions(retry, time_limit, repr(job_type))

        def register(function: Callable[[T, Job], object]) -> object:
            check_handler(function)
            if job_type.name in self._handlers:
                raise ValueError(f"{job_type} already has a handler")
            self._handlers[job_type.name] = _Route(lambda job: function(job_type.payload(job), job), options)
            return function

        if handler is None:
            return register
        register(handler)
        return self

    def otherwise(
        self, handler: Handler, *, retry: RetryOption = None, time_limit: TimeLimitOption = None
    ) -> "JobRouter":
        """Sets the handler of all other jobs, with or without a type. Without options, it also works as a decorator."""
        check_handler(handler)
        if self._fallback is not None:
            raise ValueError("the router already has a handler for all other jobs")
        self._fallback = _Route(handler, HandlerOptions(retry, time_limit, "the route for all other jobs"))
        return self

    def _route_of(self, job: Job) -> _Route | None:
        return self._handlers.get(job.type, self._fallback)

    def _all_routes(self) -> list[_Route]:
        return [route for route in (*self._handlers.values(), self._fallback) if route is not None]

    def __call__(self, job: Job) -> Any:
        """Returns what the handler returns, so a test can await an async one."""
        route = self._route_of(job)
        if route is not None:
            # A test may pass an object of its own.
            if on_route := getattr(job, "_on_route", None):
                on_route(job, route.options)
            return route.handler(job)
        if isinstance(job, DeadJob):
            return None
        job._is_unhandled = True
        subject = "jobs without a type" if job.type is None else f"the job type {shown_type(job.type)!r}"
        raise LookupError(f"this worker has no handler for {subject}")


def route_names(handler: Handler) -> list[str]:
    return [route.options.owner for route in handler._all_routes()] if isinstance(handler, JobRouter) else []
