"""Calls on_dead for one dead letter, or skips it."""

import random
from contextlib import suppress

from .._death import split_dead_letter
from .._values.errors import JobsError, Postpone, Reject
from .._values.fields import DEAD_SUFFIX
from .._values.job import DeadJob
from .._values.log import log
from .._values.reasons import describe
from .dead_letter_groups import MAX_CALLS
from .dispatcher import Dispatcher
from .held_job import HeldJob
from .receiver import Receiver
from .report import COMPLETE, Report
from .run import JobRun, attempt_reader

_PAUSE = 1


class DeadJobRun(JobRun):
    def __init__(self, held: HeldJob, receiver: Receiver, job_group: str) -> None:
        death, group, stored = split_dead_letter(held.fields)
        job = DeadJob(death, stored, attempt_reader(receiver, held), held.serial)
        super().__init__(held, receiver, None, job)
        self._is_own = death.queue + DEAD_SUFFIX == held.queue and group == job_group
        self._call = 0

    def _dispatch(self, dispatcher: Dispatcher) -> None:
        if not self._is_own or not dispatcher.has_handler_for(self.job):
            return
        with suppress(JobsError):
            self._call = self.job.attempt()
        if self._call > MAX_CALLS:
            raise Reject(f"{MAX_CALLS} calls have failed or crashed")
        if self._call == 0 or self.job._cancellation.is_requested:
            raise Postpone(_PAUSE)
        super()._dispatch(dispatcher)

    def _decide(self, report: Report) -> Report:
        """It acknowledges a letter that it gives up, because in this group, a rejected one would stay pending."""
        call = max(self._call, self._held.attempt)  # The letter may have come again while on_dead hangs.
        report = report.at(call, random.random())
        return COMPLETE if report.is_final(call, MAX_CALLS) else report

    def _on_decided(self, report: Report, error: BaseException) -> None:
        if report == COMPLETE:
            message = "on_dead has given up %s, and the letter %s stays in %r: %s"
            log.error(message, self.job, self._held.id, self._held.queue, describe(error))
