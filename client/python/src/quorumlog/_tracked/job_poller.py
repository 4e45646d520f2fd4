"""Polls for all waits of a client, with one request at a time."""

import heapq
import itertools
import os
import threading
import time
from collections import defaultdict, deque

from .._producer.daemon_threads import DaemonThreads
from .._values.errors import JobsError
from .due_waits import DueWaits
from .job_store import MAX_RECORDS
from .wait import Wait

_POLLS_PER_SECOND = 2000
_MAX_FULL_RECORDS = 8  # That of a dead job can have 1 MiB.
_PAUSE_AFTER_ERROR = 0.05


class JobPoller:
    """It is thread-safe. A forked child gets a loop of its own, because it lacks the parent's thread."""

    def __init__(self) -> None:
        self._loops_by_pid: dict[int, _Loop] = {}
        self._is_closed = False

    def add(self, wait: Wait) -> None:
        self._own_loop().add(wait)
        if self._is_closed:
            self.close()

    def close(self) -> None:
        self._is_closed = True
        self._own_loop().end_all(JobsError("the client is closed", kind="closed"))

    def _own_loop(self) -> "_Loop":
        pid = os.getpid()
        return self._loops_by_pid.get(pid) or self._loops_by_pid.setdefault(pid, _Loop())


class _Loop:
    """It runs only while there are waits. Callers take no lock, because a signal handler may raise or close."""

    def __init__(self) -> None:
        self._threads = DaemonThreads("quorumlog-poller", self._run)
        self._waits: set[Wait] = set()
        # Do not use a SimpleQueue here: in Python 3.10 and 3.11, its get can miss a short timeout and block forever.
        self._arrivals: deque[Wait] = deque()
        self._wakeup = threading.Lock()  # The poller sleeps by acquiring it, and an arrival releases it.
        self._running = threading.Lock()  # The polling thread holds it, and owns the following fields.
        self._timeline: list[tuple[float, int, Wait]] = []  # In this heap, a canceled wait stays until it is due.
        self._numbers = itertools.count()
        self._due = DueWaits()
        self._rests_until = 0.0

    def add(self, wait: Wait) -> None:
        self._waits.add(wait)
        self._arrivals.append(wait)
        self._wake_poller()
        if not self._running.locked():
            self._threads.start_task()

    def _wake_poller(self) -> None:
        try:
            self._wakeup.release()
        except RuntimeError as error:
            # An earlier arrival may have released the lock. An error from a deeper frame is a signal handler's.
            if error.__traceback__ and error.__traceback__.tb_next:
                raise

    def end_all(self, error: JobsError) -> None:
        for wait in self._waits.copy():
            wait.end(error)

    def _run(self) -> None:
        # A wait that arrives just before the release starts no thread, so this checks again.
        while self._arrivals and self._running.acquire(blocking=False):
            try:
                while self._timeline or self._due or self._arrivals:
                    self._await_due()
                    self._poll_most_urgent()
            finally:
                self._running.release()

    def _await_due(self) -> None:
        time.sleep(max(0, self._rests_until - time.monotonic()))
        if self._timeline and not self._due:
            self._wakeup.acquire(timeout=max(0, self._timeline[0][0] - time.monotonic()))
        while self._arrivals:
            self._due.add(self._arrivals.popleft())
        while self._timeline and self._timeline[0][0] <= time.monotonic():
            _, _, wait = heapq.heappop(self._timeline)
            self._due.add(wait)

    def _poll_most_urgent(self) -> None:
        now = self._rests_until = time.monotonic()
        due: list[Wait] = []
        while len(due) < MAX_RECORDS and (wait := self._due.take(now)):
            due += self._drop_ended([wait])
        waits_by_queue = defaultdict(list)
        for wait in due:
            waits_by_queue[wait.store.queue].append(wait)
        for of_queue in waits_by_queue.values():
            self._poll(of_queue)

    def _drop_ended(self, waits: list[Wait]) -> list[Wait]:
        ended = {wait for wait in waits if wait.has_ended()}
        self._waits -= ended
        return [wait for wait in waits if wait not in ended]

    def _poll(self, waits: list[Wait]) -> None:
        polled_at = time.monotonic()
        self._rests_until += len(waits) / _POLLS_PER_SECOND
        self._look_up(waits, is_full=False)
        ended = [wait for wait in waits if wait.needs_full_record()]
        for start in range(0, len(ended), _MAX_FULL_RECORDS):
            self._look_up(ended[start : start + _MAX_FULL_RECORDS], is_full=True)
        for wait in self._drop_ended(waits):
            heapq.heappush(self._timeline, (wait.next_poll(polled_at), next(self._numbers), wait))

    def _look_up(self, waits: list[Wait], is_full: bool) -> None:
        try:
            records = waits[0].store.poll([wait.reference for wait in waits], is_full=is_full)
        except Exception as error:
            self._rests_until = max(self._rests_until, time.monotonic() + _PAUSE_AFTER_ERROR)
            for wait in waits:
                wait.on_error(error)
        else:
            for wait, record in zip(waits, records, strict=True):
                wait.on_record(record)
