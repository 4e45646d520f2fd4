"""Registers the recurring tasks beside a worker, which must start and close even while the cluster is down or full."""

import threading
from collections.abc import Callable

from .._values.errors import is_retriable
from .._values.log import log
from .._worker.threads import spawn
from .._worker.worker import Worker

_START_POLL = 0.02
_PAUSE = 1


class Registration:
    """A context for `Worker.run`. If the cluster refuses a task, it closes the worker, and raises that error."""

    def __init__(self, worker: Worker, register: Callable[[], None]) -> None:
        self._worker = worker
        self._register = register
        self._has_ended = threading.Event()
        self._failure: Exception | None = None

    def __enter__(self) -> None:
        spawn("recurring", self._run)

    def __exit__(self, *error: object) -> None:
        self._has_ended.set()
        if self._failure is not None:
            raise self._failure

    def _run(self) -> None:
        # A deployment whose worker can't start must not change the schedule.
        while self._worker.state == "stopped":
            if self._has_ended.wait(_START_POLL):
                return
        while not self._attempt() and not self._has_ended.wait(_PAUSE):
            pass

    def _attempt(self) -> bool:
        """Returns False if it must be repeated."""
        try:
            self._register()
        except Exception as error:
            if is_retriable(error):
                log.warning("the recurring tasks wait for the cluster: %s", error)
                return False
            self._failure = error
            self._worker.stop()
        return True
