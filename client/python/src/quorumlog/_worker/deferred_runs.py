"""Repeats the transactions of finished jobs whose follow-ups must wait."""

import threading
import time

from .._values.errors import JobsError
from .._values.log import log
from .ledger import Ledger
from .run import JobRun

_PAUSE = 0.25


class DeferredRuns:
    def __init__(self, ledger: Ledger) -> None:
        self.problem: str | None = None
        self._ledger = ledger
        self._lock = threading.Lock()
        self._runs: dict[JobRun, None] = {}  # The run that was refused last is at the end.

    def on_refused(self, run: JobRun, refusal: JobsError) -> None:
        with self._lock:
            self.problem = f"the follow-ups of {run.job} must wait: {refusal}"
            if not self._runs:
                log.warning("%s", self.problem)
            self._runs.pop(run, None)
            self._runs[run] = None

    def step(self) -> None:
        """After a refusal, the runs with the same targets wait for the next round, which spares a full cluster."""
        time.sleep(_PAUSE)
        refused_targets = set()
        for run in self._runs.copy():
            if self._ledger.is_closing:
                run.release()
                self._end(run)
            elif run.targets not in refused_targets:
                try:
                    run.store_follow_ups()
                    self._end(run)
                except JobsError as error:
                    refused_targets.add(run.targets)
                    self.on_refused(run, error)

    def _end(self, run: JobRun) -> None:
        with self._lock:
            del self._runs[run]
            if not self._runs:
                self.problem = None
                log.info("no follow-ups are waiting any longer")
        run.end_deferred()
