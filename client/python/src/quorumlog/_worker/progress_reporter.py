"""Sends the progress of a worker's jobs. It has its own loop, so that it delays no report or renewal."""

import threading
import time
from contextlib import suppress
from dataclasses import dataclass

from .._connection.link import Link
from .._tracked.remedies import lacks_tracked_jobs
from .._values.errors import JobsError
from .._values.fields import Command
from .._values.job_output import JobOutput
from .._values.log import log
from .held_job import IN_HANDLER, HeldJob
from .ledger import Ledger
from .policies import Policies

_INTERVAL = 1
_TICK = 0.1


@dataclass
class _Progress:
    held: HeldJob
    due_at: float = 0
    latest: tuple[bytes, int] = (b"", 0)  # The text and the delivery, because a new attempt starts without progress.
    confirmed: tuple[bytes, int] | None = None


class ProgressReporter:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies
        self._has_new_run = threading.Event()
        self._runs: dict[JobOutput, _Progress] = {}

    def wake(self) -> None:
        self._has_new_run.set()

    def step(self) -> None:
        self._has_new_run.wait(_TICK if self._runs else _INTERVAL)
        self._has_new_run.clear()
        self._refresh()
        now = time.monotonic()
        due = [run for run in self._runs.values() if run.latest != run.confirmed and run.due_at <= now]
        for run in due:
            run.due_at = now + _INTERVAL
        with suppress(JobsError):  # The worker's other loops report an outage, and a later step repeats this.
            self._send(due)

    def _refresh(self) -> None:
        earlier, self._runs = self._runs, {}
        for held in self._ledger.in_state(*IN_HANDLER):
            output = held.run._output
            if output is not None and output.progress is not None and held.ownership == "owned":
                self._runs[output] = earlier.get(output) or _Progress(held)
                self._runs[output].latest = (output.progress, held.deliveries)

    def _send(self, runs: list[_Progress]) -> None:
        replies = self._link.call_all([self._command(run) for run in runs])
        for run, reply in zip(runs, replies, strict=True):
            if isinstance(reply, JobsError) and not lacks_tracked_jobs(reply) and run.confirmed is None:
                log.warning("the progress of %s is not stored: %s", run.held.run, reply)
            if reply != 0:  # Otherwise, the cluster may have room later.
                run.confirmed = run.latest

    def _command(self, run: _Progress) -> Command:
        text, _ = run.latest
        return ["XJOBPROGRESS", run.held.queue, self._policies.group, run.held.consumer, run.held.id, text]
