"""Keeps a worker's jobs from timing out, finds those that it has lost, and enforces the time limit."""

import time
from collections import defaultdict

from ._fields import Command
from ._held_job import Renewal
from ._ledger import Ledger
from ._link import Link, checked
from ._policies import Policies

TICK = 0.02


class Renewer:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies, time_limit: float | None) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies
        self._time_limit = time_limit
        self._renewed_at = time.monotonic()

    def step(self) -> None:
        time.sleep(TICK)  # Waiting on the ledger would wake this thread for every job.
        if self._time_limit is not None:
            self._ledger.enforce(self._time_limit)
        now = time.monotonic()
        is_due = now + TICK >= self._renewed_at + self._policies.renewal_interval
        if is_due or self._ledger.in_state("waiting"):
            self._renew()
            self._renewed_at = now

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
