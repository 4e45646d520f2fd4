"""Polls for all waits of a client, with one request at a time."""

import heapq
import itertools
import os
import threading
import time
from collections import defaultdict

from .._errors import JobsError
from .._producer.daemon_threads import DaemonThreads
from .job_store import MAX_RECORDS
from .wait import Wait

_LOOKUPS_PER_SECOND = 2000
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
    """It runs only while there are waits."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._threads = DaemonThreads("quorumlog-poller", self._run)
        self._is_running = False
        self._timeline: list[tuple[float, int, Wait]] = []  # In this heap, a canceled wait stays until it is due.
        self._numbers = itertools.count()
        self._in_flight: list[Wait] = []
        self._rests_until = 0.0

    def add(self, wait: Wait) -> None:
        with self._changed:
            if not self._is_running:
                self._threads.start_task()
                self._is_running = True
            self._schedule(wait, time.monotonic())
            self._changed.notify()

    def end_all(self, error: JobsError) -> None:
        with self._changed:
            for wait in self._in_flight + [wait for _, _, wait in self._timeline]:
                wait.end(error)
            self._timeline.clear()
            self._changed.notify()

    def _schedule(self, wait: Wait, due_at: float) -> None:
        with self._changed:
            if not wait.has_ended():
                heapq.heappush(self._timeline, (due_at, next(self._numbers), wait))

    def _run(self) -> None:
        while waits := self._await_due():
            self._rests_until = time.monotonic()
            waits_by_queue = defaultdict(list)
            for wait in waits:
                waits_by_queue[wait.store.queue].append(wait)
            for of_queue in waits_by_queue.values():
                self._poll(of_queue)

    def _await_due(self) -> list[Wait]:
        """Returns no wait only if none is left."""
        with self._changed:
            self._in_flight = []
            while self._timeline and not self._in_flight:
                now = time.monotonic()
                pause = max(self._timeline[0][0], self._rests_until) - now
                if pause > 0:
                    self._changed.wait(pause)
                else:
                    self._take_due(now)
            self._is_running = bool(self._in_flight)
            return self._in_flight

    def _take_due(self, now: float) -> None:
        while self._timeline and self._timeline[0][0] <= now and len(self._in_flight) < MAX_RECORDS:
            _, _, wait = heapq.heappop(self._timeline)
            if not wait.has_ended():
                self._in_flight.append(wait)

    def _poll(self, waits: list[Wait]) -> None:
        polled_at = time.monotonic()
        self._look_up(waits, is_full=False)
        ended = [wait for wait in waits if wait.needs_full_record()]
        for start in range(0, len(ended), _MAX_FULL_RECORDS):
            self._look_up(ended[start : start + _MAX_FULL_RECORDS], is_full=True)
        for wait in waits:
            self._schedule(wait, wait.next_poll(polled_at))

    def _look_up(self, waits: list[Wait], is_full: bool) -> None:
        self._rests_until += len(waits) / _LOOKUPS_PER_SECOND
        try:
            records = waits[0].store.get([wait.reference for wait in waits], is_full=is_full, retries=False)
        except Exception as error:
            self._rests_until = max(self._rests_until, time.monotonic() + _PAUSE_AFTER_ERROR)
            for wait in waits:
                wait.on_error(error)
        else:
            for wait, record in zip(waits, records, strict=True):
                wait.on_record(record)
