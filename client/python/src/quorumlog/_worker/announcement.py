"""Logs the end of a run, and calls on_result, with no more than the cluster has confirmed."""

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from .._values.job import JobResult, Outcome, shown_type
from .._values.log import log
from .._values.reasons import describe
from .confirmation import Answer, Confirmation
from .receiver import Receiver
from .threads import runs_handlers, spawn

Listener = Callable[[JobResult], object]

_FAILURE_LOG = 1  # In an outage, a failure is logged after so many seconds, without the number of its attempt.

_UNCONFIRMED = "but the cluster has not confirmed its result"
_FATES: dict[Outcome, str] = {
    "done": "counts as done",
    "failed": "has used an attempt",
    "postponed": "is given back without using an attempt",
    "rejected": "becomes a dead letter",
    "lost": "is no longer this worker's",
}


def _confirmed(own: Outcome, answer: Answer | None) -> Outcome:
    """A job is done only if the cluster says so. A failure is the handler's even without an answer."""
    if answer == "lost":
        return "lost"
    return "unknown" if own == "done" and answer != "confirmed" else own


def is_failure(outcome: Outcome) -> bool:
    return outcome in ("failed", "rejected")


class Announcement:
    def __init__(self, receiver: Receiver, result: JobResult, listener: Listener | None, logs_fate: bool) -> None:
        """The result has the handler's own outcome. The job's fate is logged if a canceled handler has ended."""
        self.confirmation = Confirmation(is_failure(result.outcome))
        self._receiver = receiver
        self._result = result
        self._listener = listener
        self._logs_fate = logs_fate
        self._logs_failure = is_failure(result.outcome)  # Whether it has yet to do that.
        self._log_deadline = time.monotonic() + _FAILURE_LOG

    # The next three methods need a confirmation that the ledger has got.

    def make_in_slot(self) -> None:
        """Waits for the answer, unless the cluster is full, because the slot's next job then needs this thread."""
        confirmation = self.confirmation
        self._await(lambda: confirmation.answer or confirmation.is_postponed)
        if confirmation.answer:
            self._make_when_answered()
        else:
            self.make_later()

    def make_later(self) -> None:
        self._receiver.late_announcements.add(self._make_when_answered)

    def make_in_new_thread(self) -> None:
        def make() -> None:
            runs_handlers.set(True)
            self._make_when_answered()

        spawn("result", make)

    def _make_when_answered(self) -> None:
        try:
            self._await(lambda: self.confirmation.answer)
            self.make(self.confirmation.answer)
        finally:
            self._receiver.ledger.on_announced(self.confirmation)

    def _await(self, condition: Callable[[], object]) -> None:
        if self._logs_failure:
            self.confirmation.wait(condition, self._log_deadline)
            self._guarded(self._log_failure)
        self.confirmation.wait(condition)

    def make(self, answer: Answer | None) -> None:
        result = replace(self._result, outcome=_confirmed(self._result.outcome, answer))
        if self._logs_failure:
            self._guarded(self._log_failure)
        if self._logs_fate:
            fate = _UNCONFIRMED if answer == "unknown" else f"and the job {_FATES[result.outcome]}"
            self._guarded(lambda: log.warning("the canceled handler of %s has ended, %s", result.job, fate))
        if (listener := self._listener) is not None:
            self._guarded(lambda: listener(result))

    def _log_failure(self) -> None:
        self._logs_failure = False
        job, error = self._result.job, self._result.error
        subject = repr(job) if job.type is None else f"the '{shown_type(job.type)}' {job}"
        # If the report had no effect, the number may be that of another worker's attempt.
        if self.confirmation.attempt and self.confirmation.answer != "lost":
            subject = f"attempt {self.confirmation.attempt} of {subject}"
        if error is not None:
            log.warning("%s has failed: %s", subject, describe(error), exc_info=error)

    def _guarded(self, action: Callable[[], object]) -> None:
        """The log's handlers and the listener are the application's code."""
        try:
            action()
        except BaseException as error:
            with suppress(Exception):
                log.warning("could not process the result of %s: %s", self._result.job, describe(error), exc_info=True)
