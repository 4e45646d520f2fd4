"""Cancels the handlers whose time is over, and fails the jobs of those that hang.

It does no I/O, so a silent node does not delay it.
"""

import time
from collections.abc import Callable

from .._values.errors import JobsError
from .held_job import HeldJob
from .ledger import Ledger
from .policies import Policies
from .renewer import TICK


class Watchdog:
    def __init__(self, ledger: Ledger, policies: Policies, longest_hang: float | None) -> None:
        """The worker fails if hung handlers hold all its slots for `longest_hang`."""
        self.has_given_up = False
        self.fail_as_hung: Callable[[HeldJob], None] = lambda job: None  # Celery's tasks have no time limit here.
        self._ledger = ledger
        self._policies = policies
        self._longest_hang = longest_hang
        self._ticked_at = time.monotonic()
        self._resumed_at = self._ticked_at
        self._usable_at = self._ticked_at

    def step(self) -> None:
        time.sleep(TICK)
        self._ledger.enforce_time_limits()
        for job in self._ledger.hung_too_long(self._time_to_fail):
            self.fail_as_hung(job)
        if self._policies.have_limits:
            self._expire()
        if self._longest_hang is not None:
            self._check_slots(self._longest_hang)

    def _time_to_fail(self, job: HeldJob) -> float:
        """That is just before the job would time out without renewals."""
        return self._policies.by_queue[job.queue].timeout_of(job.attempt) - self._policies.renewal_interval

    def _expire(self) -> None:
        """After a pause of the whole process, the jobs may still be owned, so a renewal gets its chance first."""
        now = time.monotonic()
        interval = self._policies.renewal_interval
        if now - self._ticked_at > interval:
            self._resumed_at = now
        self._ticked_at = now
        if now - self._resumed_at >= interval:
            self._ledger.expire(lambda job: self._policies.by_queue[job.queue].expiry(job.attempt))

    def _check_slots(self, longest_hang: float) -> None:
        if len(self._ledger.in_state("hung")) < max(1, self._ledger.slots) or self._ledger.is_closing:
            self._usable_at = time.monotonic()
        elif time.monotonic() - self._usable_at >= longest_hang:
            self.has_given_up = True
            raise JobsError("handlers that ignore their time limit hold every slot; restart the process")
