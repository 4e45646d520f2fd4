"""Reuses threads for one task.

The interpreter waits for an executor's threads at exit, so daemon threads that keep sending would keep it alive.
"""

import threading
from collections.abc import Callable

_IDLE_TIME = 1


class DaemonThreads:
    """It is thread-safe, and serves one process. Idle threads end, so it needs no closing."""

    def __init__(self, name: str, task: Callable[[], None]) -> None:
        self._name = name
        self._task = task
        self._idle: list[threading.Lock] = []

    def start_task(self) -> None:
        try:
            self._idle.pop().release()
        except IndexError:
            threading.Thread(target=self._serve, name=self._name, daemon=True).start()

    def _serve(self) -> None:
        self._task()
        while self._is_needed_again():
            self._task()

    def _is_needed_again(self) -> bool:
        asleep = threading.Lock()
        asleep.acquire()
        self._idle.append(asleep)
        asleep.acquire(timeout=_IDLE_TIME)
        try:
            self._idle.remove(asleep)
        except ValueError:  # start_task has chosen this thread.
            return True
        return False
