"""Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed."""

from collections import defaultdict

from .._connection.link import Link, checked
from .._errors import JobsError, has_code, is_retriable
from .._fields import Command
from .held_job import PendingReport
from .ledger import Ledger
from .policies import Policies

_MAX_REPORTS = 1000


class Reporter:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies

    def step(self) -> None:
        reports = self._ledger.wait(self._ledger.reports, 1)
        batches = defaultdict(list)
        for pending in reports[:_MAX_REPORTS]:
            batches[pending.job.queue, pending.consumer, pending.report].append(pending)
        if not batches:
            return
        try:
            self._send(list(batches.values()))
        except JobsError as error:
            # If the table is full, only reading on can empty it.
            self._ledger.set_unconfirmed_reports(error.kind != "full")
            raise
        self._ledger.set_unconfirmed_reports(False)

    def _send(self, batches: list[list[PendingReport]]) -> None:
        replies = self._link.pipeline([self._command(batch) for batch in batches])
        for batch, reply in zip(batches, replies, strict=True):
            if not is_retriable(reply):
                self._ledger.on_confirmed([pending.job for pending in batch])
            elif has_code(reply, "UNCERTAIN"):
                self._ledger.retire(batch[0].consumer)
        for reply in replies:
            checked(reply)

    def _command(self, batch: list[PendingReport]) -> Command:
        first = batch[0]
        ids = [pending.job.id for pending in batch]
        return first.report.command(self._policies.by_queue[first.job.queue], first.consumer, ids)
