"""The sends and cancellations in flight, which closing waits for."""

import os
import threading
import time
from collections.abc import Callable

from ._link import T


class Calls:
    """It takes no lock, because a signal handler or a forked child may close the client."""

    def __init__(self) -> None:
        self._callers: dict[object, tuple[int, int]] = {}

    def track(self, call: Callable[[], T]) -> T:
        token = object()
        self._callers[token] = (os.getpid(), threading.get_ident())
        try:
            return call()
        finally:
            del self._callers[token]

    def wait(self, deadline: float) -> None:
        """Waits only for the calls that have begun, because a busy sender would never let it return."""
        for token, (pid, thread) in self._callers.copy().items():
            can_end = pid == os.getpid() and thread != threading.get_ident()
            while can_end and token in self._callers and time.monotonic() < deadline:
                time.sleep(0.005)
