"""A consumer's requests: reads, reports and renewals. A worker and a Celery channel each have one."""

import threading
import time
from collections.abc import Callable, Sequence

from ._errors import JobsError, has, is_outage
from ._fields import Command, as_map
from ._ledger import GIVE_BACK, Held, Ledger, Report
from ._link import back_off, checked, log
from ._queue import Queue
from ._setup import REFRESH, Policy

_LATE_READ = 3  # After so many seconds, no read under a retired name is still waiting on a node.
_PAGE = 1000
_TICK = 0.02


def spawn(name: str, task: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=task, name=f"quorumlog-{name}", daemon=True)
    thread.start()
    return thread


class Receiver:
    def __init__(self, queues: Sequence[Queue], ledger: Ledger, rotates: bool, time_limit: float | None = None) -> None:
        self.link = queues[0]._link
        self._answers_at_failure = -1
        self.ledger = ledger
        self.group = ""
        self.failure: BaseException | None = None
        self.outages: dict[int, str] = {}  # Their causes, by thread.
        self.ended = threading.Event()
        self._queues = {queue.name: queue for queue in queues}
        self._order = list(self._queues)
        self._rotates = rotates
        self._time_limit = time_limit
        self._policies: dict[str, Policy] = {}
        self._outage_lock = threading.Lock()
        self._refreshed = self._renewed = self._next_recovery = time.monotonic()

    def __repr__(self) -> str:
        return f"the worker of {list(self._queues)}"

    def start(self) -> None:
        """Starts the reports and renewals. It raises a JobsError if the cluster answers, and a queue is not usable."""
        try:
            self._refresh()
        except JobsError as error:
            if not is_outage(error):
                raise
        spawn("reporter", lambda: self.repeat(self._report, self.ended.is_set))
        spawn("renewer", lambda: self.repeat(self._renew, self.ended.is_set))

    def repeat(self, step: Callable[[], object], is_over: Callable[[], bool]) -> None:
        failures = 0
        while not is_over():
            failures = self.attempt(step, failures)

    def attempt(self, step: Callable[[], object], failures: int) -> int:
        """Returns the number of failures in a row. Anything but an outage closes the ledger."""
        try:
            step()
            # A step that had nothing to send does not end an outage.
            if self.link.answers != self._answers_at_failure:
                self.set_outage(None)
            return 0
        except Exception as error:
            if is_outage(error) or isinstance(error, MemoryError):
                self._answers_at_failure = self.link.answers
                self.set_outage(error)
            elif self.failure is None and not self.ended.is_set():
                self.failure = error
                log.error("%s has failed", self, exc_info=error)
                self.ledger.close()
        back_off(failures)
        return failures + 1

    def set_outage(self, error: Exception | None) -> None:
        """Logs the start and the end of an outage once, however many threads run into it."""
        with self._outage_lock:
            if error is not None:
                if not self.outages:
                    log.warning("%s waits for the cluster: %s", self, error)
                self.outages[threading.get_ident()] = repr(error)
            elif self.outages.pop(threading.get_ident(), None) and not self.outages:
                log.info("%s continues", self)

    def fetch(self, wait_for_place: float = 1) -> None:
        """Fills the free places with one read."""
        ledger = self.ledger
        self._refresh()
        ledger.wait(lambda: ledger.free_places() or ledger.is_closing, wait_for_place)
        if time.monotonic() >= self._next_recovery and not ledger.is_closing:
            self._recover()
            self._next_recovery = time.monotonic() + 1
        # Jobs that came together often end together, and one read should replace them all.
        ledger.wait(lambda: ledger.free_places() == ledger.places, 0.001)
        consumer = ledger.begin_read()
        try:
            if free := ledger.free_places():
                self._read(consumer, free)
        finally:
            ledger.end_read()

    def _read(self, consumer: str, free: int) -> None:
        ledger = self.ledger
        streams = ["STREAMS", *self._order, *">" * len(self._order)]
        try:
            reply = self.link.call(
                "XREADGROUP", "GROUP", self.group, consumer, "MAXCOUNT", free, "BLOCK", 1000, *streams
            )
        except JobsError as error:
            if has(error, "UNCERTAIN"):
                ledger.retire(consumer)
                self._next_recovery = 0
            raise
        for name, messages in reply or ():
            queue = name.decode()
            ledger.on_delivered([Held(queue, job_id.decode(), as_map(words), consumer) for job_id, words in messages])
            if self._rotates:
                served = self._order.index(queue) + 1
                self._order = self._order[served:] + self._order[:served]

    def finish(self, deadline: float) -> None:
        """After the last read and run, waits for the reports and deletes the consumers, until a monotonic time."""
        if not self.ledger.wait(lambda: not self.ledger.select(lambda job: job.report), deadline - time.monotonic()):
            log.warning("%s closes without an answer from the cluster, so its last jobs may run again", self)
        elif self._policies:
            spawn("closer", self._recover_at_end).join(max(0, deadline - time.monotonic()))
        self.ended.set()

    def _recover_at_end(self) -> None:
        failures = self.attempt(self._recover, 0)
        while failures and self.failure is None and not self.ended.is_set():
            failures = self.attempt(self._recover, failures)

    def _refresh(self) -> None:
        if self._policies and time.monotonic() - self._refreshed < REFRESH:
            return
        # The worker keeps its group if the stream gets another one.
        policies = {name: queue._setup.policy(name, self.group or queue._group) for name, queue in self._queues.items()}
        groups = {policy.group for policy in policies.values()}
        if len(groups) > 1:
            raise JobsError(f"the groups of {list(policies)} have different names; start a worker for each name")
        self.group, self._policies, self._refreshed = groups.pop(), policies, time.monotonic()

    def _recover(self) -> None:
        for name, since in self.ledger.retired.copy().items():
            self._recover_name(name, self.ledger.is_closing or time.monotonic() - since > _LATE_READ)

    def _recover_name(self, name: str, may_delete: bool) -> None:
        """Gives back a retired name's unknown jobs. Reading its history instead would use up attempts."""
        held = self.ledger.select(lambda job: job.consumer == name)
        known = {(job.queue, job.id) for job in held if job.is_owned}
        for queue in self._queues:
            start = "-"
            while ids := [
                row[0].decode() for row in self.link.call("XPENDING", queue, self.group, start, "+", _PAGE, name)
            ]:
                if unknown := [job_id for job_id in ids if (queue, job_id) not in known]:
                    self.link.call(*self._command(queue, name, GIVE_BACK, unknown))
                start = "(" + ids[-1]
            if may_delete and not held:
                self.link.call("XGROUP", "DELCONSUMER", queue, self.group, name)
        if may_delete and not held:
            self.ledger.retired.pop(name, None)

    def _command(self, queue: str, consumer: str, report: Report, ids: Sequence[str]) -> Command:
        if report:
            return ["XNACK", queue, self.group, *report, "IFOWNER", consumer, "IDS", len(ids), *ids]
        # Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
        return ["XACK", queue, self.group, *(["IFOWNER", consumer] if self._policies[queue].is_limited else []), *ids]

    def _report(self) -> None:
        ledger = self.ledger
        ledger.wait(ledger.reports, 1)
        batches: dict[tuple[str, str, Report], list[Held]] = {}
        for job, consumer, report in ledger.reports()[:_PAGE]:
            batches.setdefault((job.queue, consumer, report), []).append(job)
        if not batches:
            return
        commands = [self._command(*kind, [job.id for job in jobs]) for kind, jobs in batches.items()]
        try:
            replies = self.link.pipeline(commands)
            for ((_, consumer, _), jobs), reply in zip(batches.items(), replies, strict=True):
                if not is_outage(reply):
                    ledger.on_confirmed(jobs)
                elif has(reply, "UNCERTAIN"):
                    ledger.retire(consumer)
            for reply in replies:
                checked(reply)
        except JobsError as error:
            ledger.set_unconfirmed_reports(not has(error, "OOM"))  # If the table is full, only reading on can empty it.
            raise
        ledger.set_unconfirmed_reports(False)

    def _renew(self) -> None:
        time.sleep(_TICK)
        if self._time_limit is not None:
            self.ledger.enforce(self._time_limit)
        now = time.monotonic()
        interval = min([1, *(policy.timeout / 3 for policy in self._policies.values())])
        if now + _TICK < self._renewed + interval and not self.ledger.select(Held.is_ready_to_start):
            return
        batches = self.ledger.renewals()
        commands: list[Command] = [
            ["XCLAIM", queue, self.group, consumer, 0, *(job.id for job, *_ in batch), "JUSTID", "IFOWNER", consumer]
            for (queue, consumer), batch in batches.items()
        ]
        for batch, reply in zip(batches.values(), self.link.pipeline(commands) if commands else [], strict=True):
            owned = set(checked(reply))
            for job, deliveries, starts_run in batch:
                self.ledger.on_renewal(job, deliveries, starts_run, job.id.encode() in owned)
        self._renewed = now
