"""A worker's threads. None of them keeps the process alive."""

import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar, copy_context
from functools import partial

# Closing waits for handlers and for on_result, so it must not block when one of those calls it.
runs_handlers = ContextVar("runs_handlers", default=False)


def spawn(name: str, task: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=task, name=f"quorumlog-{name}", daemon=True)
    thread.start()
    return thread


class SerialTasks:
    """Runs tasks in order, each with its caller's context variables. It has a thread only while it has tasks."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._lock = threading.Lock()
        self._tasks: deque[Callable[[], None]] = deque()
        self._has_thread = False

    def add(self, task: Callable[[], None]) -> None:
        with self._lock:
            self._tasks.append(partial(copy_context().run, task))
            if not self._has_thread:
                with suppress(RuntimeError):  # If no thread can start now, the next task tries again.
                    spawn(self._name, self._serve)
                    self._has_thread = True

    def _serve(self) -> None:
        for task in iter(self._next, None):
            task()

    def _next(self) -> Callable[[], None] | None:
        with self._lock:
            self._has_thread = bool(self._tasks)
            return self._tasks.popleft() if self._tasks else None
