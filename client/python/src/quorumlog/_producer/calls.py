"""The sends and cancellations in flight, which closing waits for."""

import contextvars
import os
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor

from .._connection.link import T, time_queued

_THREADS = 32


class Calls:
    """It takes no lock, because a signal handler or a forked child may close the client."""

    def __init__(self) -> None:
        self._callers: dict[object, tuple[int, int | None]] = {}
        self._executors: dict[tuple[int, str], ThreadPoolExecutor] = {}  # By process and pool.

    def track(self, call: Callable[[], T]) -> T:
        token = object()
        self._callers[token] = (os.getpid(), threading.get_ident())
        try:
            return call()
        finally:
            del self._callers[token]

    def submit(self, call: Callable[[], T], pool: str = "call") -> Future[T]:
        """Runs a call in another thread, with the caller's context variables. It is in flight from now on."""
        key = (os.getpid(), pool)
        submitted_at = time.monotonic()

        def run() -> T:
            time_queued.set(time.monotonic() - submitted_at)
            return call()

        if key not in self._executors:
            self._executors.setdefault(key, ThreadPoolExecutor(_THREADS, f"quorumlog-{pool}"))
        future = self._executors[key].submit(contextvars.copy_context().run, run)
        self.begin(future)
        future.add_done_callback(self.end)
        return future

    def begin(self, call: object) -> None:
        """Notes a call that does not need its caller's thread."""
        self._callers[call] = (os.getpid(), None)

    def end(self, call: object) -> None:
        self._callers.pop(call, None)

    def wait(self, deadline: float) -> None:
        """Waits only for the calls that have begun, because a busy sender would never let it return."""
        for token, (pid, thread) in self._callers.copy().items():
            can_end = pid == os.getpid() and thread != threading.get_ident()
            while can_end and token in self._callers and time.monotonic() < deadline:
                time.sleep(0.005)
