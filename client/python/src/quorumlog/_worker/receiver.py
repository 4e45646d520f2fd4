"""Repeats a consumer's reads, reports and renewals in threads. A worker and a Celery channel each have one."""

import threading
import time
from collections.abc import Callable, Sequence

from .._connection.link import back_off
from .._values.errors import JobsError, is_retriable
from .._values.fields import DEAD_SUFFIX
from .._values.log import log
from .._values.reasons import describe
from .dead_letter_groups import DeadLetterGroups
from .fetcher import Fetcher
from .ledger import Ledger
from .outages import Outages
from .policies import Policies
from .renewer import Renewer
from .reporter import Reporter
from .source_queue import SourceQueue
from .watchdog import Watchdog


def spawn(name: str, task: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=task, name=f"quorumlog-{name}", daemon=True)
    thread.start()
    return thread


class Receiver:
    def __init__(
        self,
        queues: Sequence[SourceQueue],
        ledger: Ledger,
        rotates: bool,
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
        self.fetcher = Fetcher(self.link, ledger, self.policies, rotates)
        self._reporter = Reporter(self.link, ledger, self.policies)
        self._renewer = Renewer(self.link, ledger, self.policies)
        self.watchdog = Watchdog(ledger, self.policies, longest_hang)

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
        spawn("reporter", lambda: self.repeat(self._reporter.step, self.ended.is_set))
        spawn("watchdog", lambda: self.repeat(self.watchdog.step, self.ended.is_set))
        spawn("renewer", lambda: self.repeat(self._renewer.step, self.ended.is_set))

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
        elif self.failure is None and not self.ended.is_set():
            self.failure = error
            log.error("%s has failed: %s", self, describe(error), exc_info=error)
            self.ledger.close()

    def finish(self, deadline: float) -> None:
        """After the last read and run, waits for the reports and deletes the consumers, until a monotonic time."""
        are_confirmed = self.ledger.wait(lambda: not self.ledger.in_state("reporting"), deadline - time.monotonic())
        if not are_confirmed:
            log.warning("%s closes without an answer from the cluster, so its last jobs may run again", self)
        elif self.policies.by_queue:
            closer = spawn("closer", self._delete_consumers)
            closer.join(max(0, deadline - time.monotonic()))
        self.ledger.abandon()
        self.ended.set()

    def _delete_consumers(self) -> None:
        failures = 0
        while not self.ended.is_set():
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
