"""Repeats a consumer's reads, reports and renewals in threads. A worker and a Celery channel each have one."""

import atexit
import os
import threading
import time
from collections.abc import Callable, Sequence

from .._connection.link import back_off, despite_closing
from .._values.errors import JobsError, is_retriable
from .._values.fields import DEAD_SUFFIX
from .._values.log import log
from .._values.reasons import describe
from .dead_letter_groups import DeadLetterGroups
from .fetcher import Fetcher
from .held_job import ACTIVE, IN_HANDLER, HeldJob
from .ledger import Ledger
from .outages import Outages
from .policies import Policies
from .progress_reporter import ProgressReporter
from .queue_order import QueueOrder
from .renewer import Renewer
from .reporter import Reporter
from .source_queue import SourceQueue
from .threads import SerialTasks, spawn
from .watchdog import Watchdog

LAST_RESULTS = 0.4  # At its end, closing waits so many seconds for the calls of on_result.
_LAST_REPORTS = 60  # After its last late handler, a closed worker waits so many seconds for the cluster.
_DELETION = 5

# An application may exit as soon as a late handler has given back a resource. The exit then waits for so many seconds
# for that handler to return, and for its report.
_RETURN_AT_EXIT = 0.1
_REPORT_AT_EXIT = 2


def _is_late_handler(job: HeldJob) -> bool:
    return job.state in IN_HANDLER and job.needs_cluster


def _is_unconfirmed(job: HeldJob) -> bool:
    return bool(job.reports) or job.announce_unconfirmed is not None


class Receiver:
    def __init__(
        self,
        queues: Sequence[SourceQueue],
        ledger: Ledger,
        order: QueueOrder,
        longest_hang: float | None = None,
        dead_letter_groups: DeadLetterGroups | None = None,
    ) -> None:
        """With those groups, it reads the dead letters of the queues, and no refusal ends it."""
        self.link = queues[0]._link
        self.setup = queues[0]._setup
        self.warnings = queues[0]._producer.warnings
        self.ledger = ledger
        if dead_letter_groups is None:
            self.policies = Policies(self.setup, {queue.name: queue._group for queue in queues})
        else:
            self.policies = Policies(dead_letter_groups, {queue.name + DEAD_SUFFIX: None for queue in queues})
        self.outages = Outages(repr(self))
        self.failure: BaseException | None = None
        self.ended = threading.Event()
        self.late_announcements = SerialTasks("results")
        self.fetcher = Fetcher(self.link, ledger, self.policies, order)
        self._reporter = Reporter(self.link, ledger, self.policies)
        self.progress = ProgressReporter(self.link, ledger, self.policies)  # Only a worker runs its loop.
        self._renewer = Renewer(self.link, ledger, self.policies)
        self.watchdog = Watchdog(ledger, self.policies, longest_hang)
        self._has_closed = False
        self._late_pid: int | None = None  # It is set while late runs are served. A forked child lacks the threads.

    def __repr__(self) -> str:
        return f"the worker of {self.policies.queues}"

    def start(self) -> None:
        """Starts the reports and renewals. It raises a JobsError if the cluster answers, and a queue is not usable."""
        try:
            if not self.policies.are_of_dead_letters:
                self.policies.refresh()
        except JobsError as error:
            if not is_retriable(error):
                raise
        self.start_loop("reporter", self._reporter.step)
        self.start_loop("watchdog", self.watchdog.step)
        self.start_loop("renewer", self._renewer.step)

    def start_loop(self, name: str, step: Callable[[], object]) -> None:
        spawn(name, lambda: despite_closing(lambda: self.repeat(step, self.ended.is_set)))

    def repeat(self, step: Callable[[], object], is_over: Callable[[], bool]) -> None:
        """Repeats a step through outages. Any other error closes the ledger."""
        failures = 0
        answers_at_failure = -1
        while not is_over():
            try:
                step()
            except Exception as error:
                answers_at_failure = self.link.answers
                self._on_error(error)
                back_off(failures)
                failures += 1
            else:
                # A step that had nothing to send does not end an outage.
                if self.link.answers != answers_at_failure:
                    self.outages.on_success()
                failures = 0

    def _on_error(self, error: Exception) -> None:
        if is_retriable(error) or isinstance(error, MemoryError):
            self.outages.on_failure(error)
        elif self.policies.are_of_dead_letters:
            self.policies.invalidate()  # The next refresh creates a deleted group again.
            self.outages.on_failure(error)
        elif self._has_closed:
            if not self.ended.is_set() and getattr(error, "kind", None) != "closed":  # The last read may come late.
                self.outages.on_failure(error)
        elif self.failure is None:
            self.failure = error
            log.error("%s has failed: %s", self, describe(error), exc_info=error)
            self.ledger.close()

    def finish(self, deadline: float) -> None:
        """After the last read, waits for reports and follow-ups, and deletes the consumers, until a monotonic time.

        If a canceled run has not ended, the other loops continue, and `serve_late_runs` must follow.
        """
        ledger = self.ledger
        has_late_runs = ledger.select(lambda job: job.state in ACTIVE and job.cancellation is not None)
        if ledger.wait(lambda: not ledger.select(_is_unconfirmed), deadline - time.monotonic()):
            self._delete_consumers_until(deadline)
        else:
            log.warning("%s closes without an answer from the cluster, so its last jobs may run again", self)
        self._has_closed = True
        ledger.end_closing()
        if has_late_runs and ledger.needs_cluster():
            self.link.keep_connections(self)
            self._late_pid = os.getpid()
            atexit.register(self._before_exit)
        else:
            self._end()
        for job in ledger.select(_is_unconfirmed):
            if announce := job.announce_unconfirmed:
                announce()
        ledger.wait(self._are_all_announced, LAST_RESULTS)

    def _are_all_announced(self) -> bool:
        """A run whose follow-ups have just been answered calls on_result without a confirmation."""
        announcing = self.ledger.select(lambda job: job.state in ("finishing", "deferred") and not _is_unconfirmed(job))
        return self.ledger.are_all_announced() and not announcing

    def serve_late_runs(self) -> None:
        """Returns once no job needs a renewal or a report any longer."""
        ledger = self.ledger
        if self.ended.is_set():
            return
        ledger.wait(lambda: not ledger.select(_is_late_handler), None)
        if ledger.wait(lambda: not ledger.needs_cluster(), _LAST_REPORTS):
            self._delete_consumers_until(time.monotonic() + _DELETION)
        else:
            log.warning("%s ends without an answer from the cluster, so its last jobs may run again", self)
        self._end()
        self.link.release_connections(self)
        ledger.wait(ledger.are_all_announced, _LAST_REPORTS)
        self._late_pid = None
        atexit.unregister(self._before_exit)

    def _before_exit(self) -> None:
        self.await_last_reports(time.monotonic())

    def await_last_reports(self, start: float) -> None:
        """Waits briefly for the reports of late handlers that have ended. The limits count from a monotonic time."""
        ledger = self.ledger

        def is_idle() -> bool:
            unreported = ledger.select(lambda job: job.state not in IN_HANDLER or bool(job.reports))
            return ledger.are_all_announced() and not unreported

        if self._late_pid == os.getpid():
            return_end = start + _RETURN_AT_EXIT
            ledger.wait(lambda: not ledger.select(_is_late_handler), return_end - time.monotonic())
            ledger.wait(is_idle, return_end + _REPORT_AT_EXIT - time.monotonic())

    def _end(self) -> None:
        self.ledger.abandon()
        self.ended.set()

    def _delete_consumers_until(self, deadline: float) -> None:
        if self.policies.by_queue:
            closer = spawn("closer", lambda: despite_closing(lambda: self._delete_consumers(deadline)))
            closer.join(max(0, deadline - time.monotonic()))

    def _delete_consumers(self, deadline: float) -> None:
        failures = 0
        while time.monotonic() < deadline:
            try:
                self.fetcher.recover()
                self.outages.on_success()
                return
            except Exception as error:
                self._on_error(error)
                if self.failure is not None or not is_retriable(error):
                    return
            back_off(failures)
            failures += 1
