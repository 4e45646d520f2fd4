"""Wraps sending and running in the application's middleware."""

import inspect
import threading
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Generic, TypeVar

from .fields import Fields, Value, encode
from .job import Handler, Job

T = TypeVar("T")

# Each run has a context of its own.
running_job: ContextVar[Job | None] = ContextVar("running_job", default=None)


@dataclass
class OutgoingJob:
    """A job that is about to be sent. Middleware may change its fields, which are a copy."""

    _queue: str
    fields: dict[str, Value]

    @property
    def queue(self) -> str:
        return self._queue


class Middleware:
    """Override either method or both. Each must call `call_next` once, or raise.

    They are never `async def`. The same methods wrap async code, with which they share their context variables.
    """

    def send(self, outgoing: OutgoingJob, call_next: Callable[[], None]) -> None:
        """Wraps the sending of each job, except a recurring one. A send's error is raised even if this catches it.

        For `send_all`, `submit_all` and a follow-up, `call_next` only validates the job, which is stored later.
        """
        call_next()

    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        """Wraps a handler. If `call_next` raises, the attempt ends with that error, unless this raises another one."""
        call_next()

    def _prepare_job_thread(self) -> None:
        """Sets the context variables that all jobs of a worker's thread inherit."""


class Chain:
    """A client's middleware, of which the first is outermost."""

    def __init__(self, middleware: Sequence[Middleware] = ()) -> None:
        self._middleware = list(middleware)
        for each in self._middleware:
            if not isinstance(each, Middleware):
                raise TypeError(f"middleware must be an instance of a subclass of Middleware, not {each!r}")
            if inspect.iscoroutinefunction(each.send) or inspect.iscoroutinefunction(each.run):
                raise TypeError(f"{type(each).__name__} has an async method; use def, which also wraps async handlers")

    def wraps_sends(self) -> bool:
        return any(getattr(each.send, "__func__", None) is not Middleware.send for each in self._middleware)

    def prepare_thread(self) -> None:
        for each in self._middleware:
            each._prepare_job_thread()

    def send(self, queue: str, fields: Fields, action: Callable[[dict[str, bytes]], T]) -> T:
        """Applies the middleware, validates the fields, and passes them to the action."""
        if not self._middleware:
            return action(encode(fields))
        outgoing = OutgoingJob(queue, dict(fields.items()))
        call = _WrappedCall("the send", lambda: action(encode(outgoing.fields)))
        call.run([partial(each.send, outgoing) for each in self._middleware])
        if call.error is not None:
            raise call.error
        return call.result

    def run(self, job: Job, handler: Handler) -> None:
        running_job.set(job)
        if not self._middleware:
            handler(job)
            return
        job._chain = self
        call = _WrappedCall("the handler", lambda: handler(job))
        call.run([partial(_keeping_error, partial(each.run, job)) for each in self._middleware])
        if call.error is not None:  # A layer has returned while its own thread was still passing the error on.
            raise call.error


def _keeping_error(layer: Callable[[Callable[[], None]], None], inner: Callable[[], None]) -> None:
    """Raises an error that the layer has swallowed, so that the outer layers see the failure too."""
    errors: list[BaseException] = []

    def call_next() -> None:
        try:
            inner()
        except BaseException as error:
            errors.append(error)
            raise

    layer(call_next)
    if errors:
        raise errors[0]


class _WrappedCall(Generic[T]):
    """Ensures that an action runs once, and within its middleware, even if that passes it to another thread."""

    result: T

    def __init__(self, subject: str, action: Callable[[], T]) -> None:
        self.error: BaseException | None = None
        self._subject = subject
        self._action = action
        self._permit = threading.Lock()  # The action takes it, or else the end of the middleware does.
        self._ended = threading.Event()

    def run(self, layers: Sequence[Callable[[Callable[[], None]], None]]) -> None:
        call_next: Callable[[], None] = self._run_action
        for layer in reversed(layers):
            call_next = partial(layer, call_next)
        try:
            call_next()
        finally:
            had_ended = self._ended.is_set()
            has_started = not self._permit.acquire(blocking=False)
            if has_started:
                self._ended.wait()
        if not has_started:
            raise RuntimeError(f"middleware has returned without calling {self._subject}; it must call call_next")
        if not had_ended:
            raise RuntimeError(f"middleware has returned before {self._subject} ended; it must wait for call_next")

    def _run_action(self) -> None:
        if not self._permit.acquire(blocking=False):
            raise RuntimeError("middleware may call call_next only once, and only before it returns")
        try:
            self.result = self._action()
        except BaseException as error:
            self.error = error
            raise
        finally:
            self._ended.set()
