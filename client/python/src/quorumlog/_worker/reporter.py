"""Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed."""

import random
from collections import defaultdict

from .._connection.link import Link
from .._values.errors import JobsError, has_code, is_retriable
from .._values.fields import Command
from .held_job import PendingReport, parse_attempt
from .ledger import Ledger
from .policies import Policies
from .progress_reporter import progress_command

_MAX_REPORTS = 1000
_MAX_REQUEST_BYTES = 256 * 1024
_FRAMING_BYTES = 256  # This covers a usual XJOBDONE or XNACK without its texts.


def _next_batches(reports: list[PendingReport]) -> list[list[PendingReport]]:
    """Chooses the reports of one request, and groups those that can share a command.

    A command's reply is only a count, so a report with a confirmation has its own.
    """
    batches = defaultdict(list)
    size = 0
    for pending in reports[:_MAX_REPORTS]:
        job, consumer, report, confirmation = pending
        if report.is_tracked or report.kind != "complete":
            size += _FRAMING_BYTES + report.size
        if size > _MAX_REQUEST_BYTES:
            break
        batches[job.queue, consumer, job.id if report.is_tracked or confirmation else report].append(pending)
    return list(batches.values())


def _logs_attempt(pending: PendingReport) -> bool:
    """After a lost reply, the job may already have its next attempt."""
    asked = pending.confirmation
    return asked is not None and asked.wants_attempt and not asked.attempt and not asked.is_uncertain


def _note_attempt(pending: PendingReport, reply: object) -> None:
    if pending.confirmation is not None and not isinstance(reply, JobsError):
        pending.confirmation.attempt = parse_attempt(reply)


class Reporter:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies

    def step(self) -> None:
        reports = self._ledger.wait(self._ledger.reports, 1)
        if not reports:
            return
        try:
            if batches := _next_batches(self._apply_retry_policies(reports)):
                self._send(batches)
        except JobsError as error:
            # If the table is full, only reading on can empty it. A refused report is not repeated.
            self._ledger.set_unconfirmed_reports(error.kind == "unavailable")
            if error.kind == "full":
                self._ledger.on_cluster_full()
            raise
        self._ledger.set_unconfirmed_reports(False)

    def _apply_retry_policies(self, reports: list[PendingReport]) -> list[PendingReport]:
        """Returns the reports that may be sent afterwards.

        Asking here, and not in the run, keeps the worker from reading a failed job again after an outage.
        """
        failures = [pending for pending in reports if pending.report.for_attempt]
        if not failures:
            return reports
        replies = self._link.call_all([pending.job.attempt_command(self._policies.group) for pending in failures])
        for pending, reply in zip(failures, replies, strict=True):
            job, report = pending.job, pending.report
            _note_attempt(pending, reply)
            if isinstance(reply, JobsError):  # The report then meets this refusal too, without holding up the others.
                self._ledger.replace_report(job, report._replace(for_attempt=None))
            elif attempt := parse_attempt(reply):
                self._ledger.replace_report(job, report.at(attempt, random.random()))
            else:
                self._ledger.on_confirmed([job], False)
        return [pending for pending in self._ledger.reports() if not pending.report.for_attempt]

    def _send(self, batches: list[list[PendingReport]]) -> None:
        """A job's last progress goes first, because the cluster takes it only from the job's owner."""
        group = self._policies.group
        failures = [batch[0] for batch in batches if _logs_attempt(batch[0])]
        commands = [pending.job.attempt_command(group) for pending in failures]
        for batch in batches:
            if (progress := batch[0].report.progress) is not None:
                commands += [progress_command(pending.job, group, pending.consumer, progress) for pending in batch]
        replies = self._link.pipeline([*commands, *(self._command(batch) for batch in batches)])
        for pending, reply in zip(failures, replies, strict=False):
            _note_attempt(pending, reply)
        errors = []
        for batch, reply in zip(batches, replies[len(commands) :], strict=True):
            if fallback := batch[0].report.fallback(batch[0].job, reply):
                self._ledger.replace_report(batch[0].job, fallback)
                continue
            if isinstance(reply, JobsError):
                errors.append(reply)
            if not is_retriable(reply):
                self._ledger.on_confirmed([pending.job for pending in batch], isinstance(reply, int) and reply > 0)
            elif has_code(reply, "UNCERTAIN"):
                self._ledger.on_uncertain(batch[0])
        if errors:
            raise errors[0]

    def _command(self, batch: list[PendingReport]) -> Command:
        first = batch[0]
        ids = [pending.job.id for pending in batch]
        policy = self._policies.by_queue[first.job.queue]
        return first.report.command(policy, first.consumer, ids)
