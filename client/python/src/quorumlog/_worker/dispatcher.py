"""Chooses an attempt's retry policy and time limit, and then calls the middleware and the handler."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial

from .._retry_policy import RetryPolicy
from .._setup.setup import Policy
from .._values.job import AttemptOptions, Handler, Job
from .._values.log import log
from .gil_timer import GIL_TIMER
from .handler_options import HandlerOptions
from .router import JobRouter


@contextmanager
def asking(job: Job, source: AttemptOptions) -> Iterator[None]:
    """If the function for an option raises, the job does not fit this worker."""
    try:
        yield
    except Exception as error:
        job._is_unhandled = True
        raise ValueError(f"could not get the retry policy or the time limit of {source.owner}") from error


class Dispatcher:
    def __init__(self, handler: Handler, defaults: HandlerOptions, wrapped: Handler) -> None:
        """The defaults are the worker's, and `wrapped` is the handler with its middleware."""
        self._router = handler if isinstance(handler, JobRouter) else None
        self._defaults = defaults
        self._wrapped = wrapped
        self._warnings: set[tuple[str, str]] = set()

    def _all_options(self) -> list[HandlerOptions]:
        routes = [] if self._router is None else self._router._all_routes()
        return [self._defaults, *(route.options for route in routes)]

    def require_time_limit(self) -> None:
        if not any(options.has_time_limit for options in self._all_options()):
            raise ValueError("fail_when_hung needs a time limit, on the worker or on a route")

    def has_handler_for(self, job: Job) -> bool:
        return self._router is None or self._router._route_of(job) is not None

    def most_attempts(self) -> int:
        """Returns the most that a constant policy names, or 0."""
        retries = [options.constant_retry for options in self._all_options()]
        return max((retry.attempts or 0 for retry in retries if retry is not None), default=0)

    def check_attempts(self, policy: Policy) -> None:
        """Warns of the constant policies with more attempts than the queue allows."""
        for options in self._all_options():
            if options.constant_retry is not None:
                self._check_ceiling(policy, options.owner, options.constant_retry)

    def _check_ceiling(self, policy: Policy, owner: str, retry: RetryPolicy) -> None:
        if (retry.attempts or 0) <= policy.attempts or (owner, policy.queue) in self._warnings:
            return
        self._warnings.add((owner, policy.queue))
        if policy.dead_letters is None:
            limit = f"on_dead is called at most {policy.attempts} times"
        else:
            command = f"queue create {policy.queue} --group {policy.group} --attempts {retry.attempts}"
            remedy = f"declare it with attempts {retry.attempts} and the option update, or run: {command}"
            limit = f"the queue {policy.queue!r} allows only {policy.attempts}; {remedy}"
        log.warning("the retry policy of %s has %s attempts, but %s", owner, retry.attempts, limit)

    def call(self, job: Job, policy: Policy) -> None:
        route = None if self._router is None else self._router._route_of(job)
        job._queue_attempts = policy.attempts
        job._on_route = partial(self._on_route, policy)
        self._choose(job, policy, [self._defaults] if route is None else [route.options, self._defaults])
        try:
            self._wrapped(job)
        finally:
            GIL_TIMER.on_handler_end(job)

    def _on_route(self, policy: Policy, job: Job, options: AttemptOptions) -> None:
        """A router inside another handler shows its route only when the job reaches it."""
        if options is not job._chosen_options:
            self._choose(job, policy, [options])

    def _choose(self, job: Job, policy: Policy, sources: Sequence[AttemptOptions]) -> None:
        """Takes each option from the first source that has it."""
        job._chosen_options = sources[0]
        retry = None
        time_limit = None
        for source in sources:
            with asking(job, source):
                time_limit = time_limit or source.time_limit_of(job)
                if retry is None and (retry := source.retry_of(job)):
                    self._check_ceiling(policy, source.owner, retry)
        job._retry = retry or job._retry
        job._time_limit = time_limit or job._time_limit
        if not job._has_ended:  # A thread that the handler has left behind may still call a router.
            GIL_TIMER.on_time_limit(job)
