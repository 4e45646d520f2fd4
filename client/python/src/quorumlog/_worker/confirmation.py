"""Tells a run what has become of its report."""

import threading
import time
from collections.abc import Callable
from typing import Literal

# "lost" means that the report has certainly had no effect.
Answer = Literal["confirmed", "lost", "unknown"]


class Confirmation:
    """A run needs one only if it logs its end, or calls on_result.

    The ledger changes it under its own lock, and one thread at a time waits for it. Waiting on the ledger instead would
    wake every waiting run for every job.
    """

    def __init__(self, wants_attempt: bool) -> None:
        self.wants_attempt = wants_attempt
        self.attempt = 0  # The number of the failed attempt, or 0 while that is unknown.
        self.is_uncertain = False  # Whether a transmission of the report got no reply.
        self.is_postponed = False  # Whether the cluster is full, so that the answer may take long.
        self.answer: Answer | None = None
        self._asleep = threading.Lock()
        self._asleep.acquire()

    def on_reply(self, has_effect: bool) -> None:
        """A repeat also has no effect if the first transmission has had it."""
        if has_effect:
            self.settle("confirmed")
        else:
            self.settle("unknown" if self.is_uncertain else "lost")

    def settle(self, answer: Answer) -> None:
        """The first answer stays."""
        self.answer = self.answer or answer
        self._wake()

    def postpone(self) -> None:
        self.is_postponed = True
        self._wake()

    def _wake(self) -> None:
        if self._asleep.locked():
            self._asleep.release()

    def wait(self, condition: Callable[[], object], deadline: float | None = None) -> None:
        while not condition():
            if not self._asleep.acquire(timeout=-1 if deadline is None else max(0, deadline - time.monotonic())):
                return
