"""Keeps a worker's jobs from timing out, and finds those that it has lost."""

import time
from collections import defaultdict

from .._connection.link import Link, checked
from .._values.fields import Command
from .held_job import HeldJob, Renewal, parse_attempt
from .ledger import Ledger
from .policies import Policies

TICK = 0.02
_SHORT_RUN = 0.05  # Most jobs end sooner, and so cost no request for the number of their attempt.


class Renewer:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies
        self._renewed_at = time.monotonic()

    def step(self) -> None:
        time.sleep(TICK)  # Waiting on the ledger would wake this thread for every job.
        now = time.monotonic()
        is_due = now + TICK >= self._renewed_at + self._policies.renewal_interval
        if is_due or self._ledger.in_state("waiting"):
            self._renew()
            self._renewed_at = now
        self._learn_attempts()

    def _learn_attempts(self) -> None:
        """A job's timeout grows with its attempts, and the watchdog must know it before an outage begins."""
        jobs = self._ledger.select(self._lacks_attempt)
        if not jobs:
            return
        replies = self._link.pipeline([job.attempt_command(self._policies.group) for job in jobs])
        for job, reply in zip(jobs, replies, strict=True):
            job.attempt = max(1, parse_attempt(checked(reply)))

    def _lacks_attempt(self, job: HeldJob) -> bool:
        if job.state == "hung":
            return job.attempt == 0 and job.ownership != "lost"
        if job.state != "running" or job.attempt > 0:
            return False
        return self._policies.by_queue[job.queue].is_limited and time.monotonic() - job.started >= _SHORT_RUN

    def _renew(self) -> None:
        batches = defaultdict(list)
        for renewal in self._ledger.renewals():
            batches[renewal.job.queue, renewal.consumer].append(renewal)
        if not batches:
            return
        replies = self._link.pipeline([self._command(batch) for batch in batches.values()])
        for batch, reply in zip(batches.values(), replies, strict=True):
            owned = set(checked(reply))
            for renewal in batch:
                self._ledger.on_renewal(renewal, renewal.job.id.encode() in owned)

    def _command(self, batch: list[Renewal]) -> Command:
        queue = batch[0].job.queue
        consumer = batch[0].consumer
        ids = [renewal.job.id for renewal in batch]
        return ["XCLAIM", queue, self._policies.group, consumer, 0, *ids, "JUSTID", "IFOWNER", consumer]
