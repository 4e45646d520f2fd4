"""Chooses a handler by a job's type."""

from collections.abc import Callable
from typing import Any, Protocol, TypeVar, overload

from ._connection.link import T
from ._job import Handler, Job, check_handler
from ._job_type import JobType

_Payload = TypeVar("_Payload", covariant=True)


class _Decorator(Protocol[_Payload]):
    def __call__(self, handler: Callable[[_Payload, Job], T], /) -> Callable[[Any, Job], T]: ...


class JobRouter:
    """A handler that passes each job to the handler of its type.

    A job without a handler fails its attempt, and is retried, because a newer worker may know its type.
    """

    def __init__(self) -> None:
        self._handlers: dict[str | None, Handler] = {}
        self._fallback: Handler | None = None

    @overload
    def on(self, job_type: JobType[T]) -> _Decorator[T]: ...

    @overload
    def on(self, job_type: JobType[T], handler: Callable[[T, Job], object]) -> "JobRouter": ...

    def on(self, job_type: JobType[T], handler: Callable[[T, Job], object] | None = None) -> object:
        """Sets a type's handler, which gets the payload and the job. Without a handler, it returns a decorator."""

        def register(function: Callable[[T, Job], object]) -> object:
            check_handler(function)
            if job_type.name in self._handlers:
                raise ValueError(f"{job_type} already has a handler")
            self._handlers[job_type.name] = lambda job: function(job_type.payload(job), job)
            return function

        if handler is None:
            return register
        register(handler)
        return self

    def otherwise(self, handler: Handler) -> "JobRouter":
        """Sets the handler of all other jobs, with or without a type. It also works as a decorator."""
        check_handler(handler)
        if self._fallback is not None:
            raise ValueError("the router already has a handler for all other jobs")
        self._fallback = handler
        return self

    def __call__(self, job: Job) -> Any:
        """Returns what the handler returns, so a test can await an async one."""
        handler = self._handlers.get(job.type, self._fallback)
        if handler is None:
            job._is_unhandled = True
            subject = "jobs without a type" if job.type is None else f"the job type {job.type!r}"
            raise LookupError(f"this worker has no handler for {subject}")
        return handler(job)
