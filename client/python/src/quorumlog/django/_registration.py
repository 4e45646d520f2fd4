"""Registers the recurring tasks beside a worker, which must start and close even while the cluster is down or full."""

import threading
from collections.abc import Callable, Sequence

from .._values.errors import JobsError, is_retriable
from .._values.log import log
from .._worker.threads import spawn
from .._worker.worker import Worker
from ._schedule import Schedule

_START_POLL = 0.02
_PAUSE = 1
_ROUND_PAUSE = 20
_LISTED_PER_PAUSE = 1000  # A long schedule gets a longer pause, which limits the load on the cluster.


class Registration:
    """A context for `Worker.run`. If the cluster refuses a task, it closes the worker, and raises that error.

    `register` returns the schedules, whose rounds it then runs until the worker has ended.
    """

    def __init__(self, worker: Worker, register: Callable[[], Sequence[Schedule]]) -> None:
        self._worker = worker
        self._register = register
        self._schedules: Sequence[Schedule] = ()
        self._refused: set[Schedule] = set()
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
        listed = 0
        while self._schedules and not self._has_ended.wait(_ROUND_PAUSE * max(1, listed // _LISTED_PER_PAUSE)):
            listed = sum(map(self._run_round, self._schedules))

    def _run_round(self, schedule: Schedule) -> int:
        try:
            return schedule.run_round()
        except JobsError as error:
            # The worker itself reports an outage.
            if not is_retriable(error) and not self._has_ended.is_set() and schedule not in self._refused:
                self._refused.add(schedule)
                log.error("could not check the recurring tasks: %s", error)
            return 0

    def _attempt(self) -> bool:
        """Returns False if it must be repeated."""
        try:
            self._schedules = self._register()
        except Exception as error:
            if is_retriable(error):
                log.warning("the recurring tasks wait for the cluster: %s", error)
                return False
            self._failure = error
            self._worker.stop()
        return True
