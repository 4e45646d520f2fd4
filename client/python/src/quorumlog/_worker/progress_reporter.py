"""Sends the progress of a worker's jobs. It has its own loop, so that it delays no success or renewal."""

import threading
import time
from contextlib import suppress
from dataclasses import dataclass

from .._connection.link import Link
from .._values.errors import JobsError
from .._values.fields import Command
from .._values.job_output import JobOutput
from .._values.log import log
from .held_job import ACTIVE, IN_HANDLER, HeldJob
from .ledger import Ledger
from .policies import Policies

_INTERVAL = 1
_TICK = 0.1
_LAST_REQUEST = 1  # A run waits so many seconds for the request in flight.


def progress_command(held: HeldJob, group: str, consumer: str, text: bytes) -> Command:
    return ["XJOBPROGRESS", held.queue, group, consumer, held.id, text]


@dataclass
class _Progress:
    held: HeldJob
    due_at: float = 0
    latest: tuple[bytes, int] = (b"", 0)  # The text and the delivery, because a new attempt starts without progress.
    confirmed: tuple[bytes, int] | None = None
    is_in_flight: bool = False
    has_warned: bool = False


class ProgressReporter:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies
        self._has_new_run = threading.Event()
        self._answered = threading.Condition()  # It guards the runs.
        self._runs: dict[JobOutput, _Progress] = {}

    def wake(self) -> None:
        self._has_new_run.set()

    def step(self) -> None:
        self._has_new_run.wait(_TICK if self._runs else _INTERVAL)
        self._has_new_run.clear()
        with self._answered:
            self._refresh()
            due = self._take_due()
        try:
            with suppress(JobsError):  # The worker's other loops report an outage, and a later step repeats this.
                self._send(due)
        finally:
            with self._answered:
                for run in due:
                    run.is_in_flight = False
                self._answered.notify_all()

    def unconfirmed(self, held: HeldJob, waits: bool) -> bytes | None:
        """Returns the progress that the report of a failure or a release must store first.

        It can wait for the request in flight, whose older value could otherwise arrive later.
        """
        output = held.run._output
        if output is None or output.progress is None:
            return None
        with self._answered:
            run = self._runs.get(output) or _Progress(held)
            self._answered.wait_for(lambda: not run.is_in_flight, _LAST_REQUEST if waits else 0)
            return None if run.confirmed == (output.progress, held.deliveries) else output.progress

    def _refresh(self) -> None:
        earlier, self._runs = self._runs, {}
        for held in self._ledger.in_state(*ACTIVE):
            output = held.run._output
            if output is not None and output.progress is not None and held.ownership == "owned":
                self._runs[output] = earlier.get(output) or _Progress(held)
                self._runs[output].latest = (output.progress, held.deliveries)

    def _take_due(self) -> list[_Progress]:
        """Once a run has ended, or has failed as hung, only its report sends its progress."""
        now = time.monotonic()
        running = [run for run in self._runs.values() if run.held.state in IN_HANDLER and not run.held.is_overdue]
        due = [run for run in running if run.latest != run.confirmed and run.due_at <= now]
        for run in due:
            run.due_at = now + _INTERVAL
            run.confirmed = None
            run.is_in_flight = True
        return due

    def _send(self, runs: list[_Progress]) -> None:
        group = self._policies.group
        commands = [progress_command(run.held, group, run.held.consumer, run.latest[0]) for run in runs]
        for run, reply in zip(runs, self._link.call_all(commands), strict=True):
            if isinstance(reply, JobsError) and not run.has_warned:
                run.has_warned = True
                log.warning("the progress of %s is not stored: %s", run.held.run, reply)
            if reply != 0:  # Otherwise, the cluster may have room later.
                run.confirmed = run.latest
