"""Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed."""

from collections import defaultdict

from .._connection.link import Link
from .._errors import JobsError, has_code, is_retriable
from .._fields import Command
from .held_job import PendingReport
from .ledger import Ledger
from .policies import Policies

_MAX_REPORTS = 1000
_MAX_REQUEST_BYTES = 256 * 1024
_FRAMING_BYTES = 256  # This covers a usual XJOBDONE without its result.


def _next_batches(reports: list[PendingReport]) -> list[list[PendingReport]]:
    """Chooses the reports of one request, and groups those that can share a command."""
    batches = defaultdict(list)
    size = 0
    for pending in reports[:_MAX_REPORTS]:
        job, consumer, report = pending
        if report.is_tracked:
            size += _FRAMING_BYTES + (len(report.result) if isinstance(report.result, bytes) else 0)
        if size > _MAX_REQUEST_BYTES:
            break
        batches[job.queue, consumer, job.id if report.is_tracked else report].append(pending)
    return list(batches.values())


class Reporter:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies

    def step(self) -> None:
        batches = _next_batches(self._ledger.wait(self._ledger.reports, 1))
        if not batches:
            return
        try:
            self._send(batches)
        except JobsError as error:
            # If the table is full, only reading on can empty it.
            self._ledger.set_unconfirmed_reports(error.kind != "full")
            raise
        self._ledger.set_unconfirmed_reports(False)

    def _send(self, batches: list[list[PendingReport]]) -> None:
        replies = self._link.pipeline([self._command(batch) for batch in batches])
        errors = []
        for batch, reply in zip(batches, replies, strict=True):
            job, consumer, report = batch[0]
            if fallback := report.fallback(job, reply):
                self._ledger.replace_report(job, fallback)
                continue
            if isinstance(reply, JobsError):
                errors.append(reply)
            if not is_retriable(reply):
                self._ledger.on_confirmed([pending.job for pending in batch])
            elif has_code(reply, "UNCERTAIN"):
                self._ledger.retire(consumer)
        if errors:
            raise errors[0]

    def _command(self, batch: list[PendingReport]) -> Command:
        first = batch[0]
        ids = [pending.job.id for pending in batch]
        return first.report.command(self._policies.by_queue[first.job.queue], first.consumer, ids)
