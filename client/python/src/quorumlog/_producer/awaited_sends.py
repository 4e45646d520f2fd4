"""Sends for async code, without a thread for each job. Repeats need no event loop, because closing may block that."""

import asyncio
import atexit
import os
import threading
import time
from contextlib import suppress

from .._connection.link import Link, back_off
from .._values.errors import JobsError, is_retriable, send_error
from .calls import Calls
from .send_pipeline import Result, Send
from .shared_sends import SharedSends
from .warnings import Warnings

# The sends of all clients, each with the ID of its process.
_unfinished: "dict[_WaitingTask, int]" = {}


@atexit.register
def _finish_sends() -> None:
    """Waits only for the sends that have begun, because a busy event loop would never let it return."""
    for task, pid in _unfinished.copy().items():
        while pid == os.getpid() and task in _unfinished and time.monotonic() < task.last_start:
            time.sleep(0.005)


class AwaitedSends:
    """It is thread-safe, and serves one process."""

    def __init__(self, link: Link, shared: SharedSends, calls: Calls, warnings: Warnings) -> None:
        self.link = link
        self.calls = calls
        self.warnings = warnings
        self.shared = shared
        self._lock = threading.Lock()
        self._paused: list[_WaitingTask] = []

    def start(self, send: Send) -> "asyncio.Future[str]":
        task = _WaitingTask(self, send)
        try:
            self.calls.begin(task)
            _unfinished[task] = os.getpid()
            self.shared.enqueue(task)
        except BaseException:  # A signal handler has raised, perhaps before any thread knew of the job.
            task.future.cancel()
            task.forget()
            raise
        return task.future

    def repeat(self, task: "_WaitingTask") -> None:
        """Failed sends share their pause, and its thread."""
        with self._lock:
            self._paused.append(task)
            if len(self._paused) > 1:
                return
        try:
            threading.Thread(target=self._resume, args=[task.failures], name="quorumlog-retry").start()
        except RuntimeError:
            for each in self._take_paused():
                each.end(JobsError("no thread could be started to repeat the send", kind="unavailable"))

    def _resume(self, failures: int) -> None:
        back_off(failures - 1)
        for task in self._take_paused():
            self.shared.enqueue(task)

    def _take_paused(self) -> "list[_WaitingTask]":
        with self._lock:
            paused, self._paused = self._paused, []
        return paused


class _WaitingTask:
    def __init__(self, owner: AwaitedSends, send: Send) -> None:
        self.send = send
        self.future: asyncio.Future[str] = asyncio.get_running_loop().create_future()
        self.failures = 0
        self._owner = owner
        self._last_failure: Result | None = None
        now = time.monotonic()
        self.deadline = now + owner.link.timeout
        self.last_start = max(self.deadline, now + 1)  # With a very short timeout, a send still gets its first attempt.
        self._timer = self.future.get_loop().call_later(self.last_start - now, self._stop_waiting)

    def _stop_waiting(self) -> None:
        if self._owner.shared.withdraw(self):
            self.end(self._last_failure or self._owner.link.busy_error())

    def begin_attempt(self) -> bool:
        if self.future.cancelled() or time.monotonic() > self.last_start:
            self.end(self._last_failure or self._owner.link.busy_error())
            return False
        return True

    def end_attempt(self, result: Result) -> None:
        if is_retriable(result) and time.monotonic() < self.deadline:
            self.failures += 1
            self._last_failure = result
            self._owner.repeat(self)
            return
        if isinstance(result, str):
            with suppress(Exception):  # A failing log handler must not leave the request's other sends without an end.
                self._owner.warnings.on_added([self.send.job])
        self.end(result)

    def end(self, result: Result) -> None:
        with suppress(RuntimeError):  # The event loop is closed.
            self.future.get_loop().call_soon_threadsafe(self._resolve, result)
        self.forget()

    def forget(self) -> None:
        """Neither closing nor the exit waits for it any longer."""
        self._owner.calls.end(self)
        _unfinished.pop(self, None)

    def _resolve(self, result: Result) -> None:
        self._timer.cancel()
        if self.future.cancelled():
            return
        if isinstance(result, str):
            self.future.set_result(result)
        elif isinstance(result, JobsError):
            error = send_error(result, [], self.send.uncertain)
            error.__cause__ = result
            self.future.set_exception(error)
        else:
            self.future.set_exception(result)
