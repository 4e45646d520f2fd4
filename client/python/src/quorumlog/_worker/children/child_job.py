"""The job that a handler gets in a child."""

from functools import partial
from time import sleep
from typing import Any

from ..._values.cancellation import CancelReason
from ..._values.errors import Postpone
from ..._values.job import AttemptOptions, Job
from ..._values.job_output import JobOutput
from ..dispatcher import asking
from .copies import Copy
from .messages import Ended, Route, Run
from .parent_link import ParentLink


class ChildJob(Job):
    _is_interrupted = False

    def __init__(self, run: Run, parent: ParentLink) -> None:
        super().__init__(run.queue, run.id, run.fields, lambda: 0)
        self.key = run.key
        self._time = run.time
        self._parent = parent
        self._on_route = partial(_send_route, parent)
        if run.is_tracked:
            self._output = JobOutput(repr(self))

    @property
    def cancel_reason(self) -> CancelReason | None:
        # The message with the reason follows the signal. Under gevent, the control thread can't end the event's wait.
        while self._is_interrupted and not self._cancellation.is_requested:
            sleep(0.001)
        return super().cancel_reason

    def attempt(self) -> int:
        return int(self._parent.ask(self, "attempt"))

    def is_last_attempt(self) -> bool:
        return bool(self._parent.ask(self, "is_last_attempt"))

    def last_progress(self) -> Any:
        return None if self._output is None else self._parent.ask(self, "last_progress")

    def set_progress(self, value: object) -> None:
        super().set_progress(value)
        if self._output is not None and self._output.progress is not None:
            self._parent.set_progress(self, self._output.progress)

    def _ended(self, error: BaseException | None) -> Ended:
        return Ended(
            error=_copy(error),
            has_failed=error is not None and not isinstance(error, Postpone),
            is_unreadable=error is not None and self._is_unreadable(error),
            failure_details=self._failure_details,
            follow_ups=self._follow_ups.jobs,
            stored_result=None if self._output is None else self._output.result,
            result=_copy(self.result),
            progress=_copy(self.progress),
        )


def _copy(value: object) -> Copy | None:
    return None if value is None else Copy.of(value)


def _send_route(parent: ParentLink, job: Job, options: AttemptOptions) -> None:
    """The parent has applied the options of the worker's own router, but can't see a router inside a handler."""
    if options is not job._chosen_options:
        job._chosen_options = options
        with asking(job, options):
            time_limit, retry = options.time_limit_of(job), options.retry_of(job)
        if time_limit or retry:
            parent.send(Route(options.owner, Copy.of(retry), time_limit))
