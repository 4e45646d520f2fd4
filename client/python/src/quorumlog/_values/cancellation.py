"""Tells a handler to stop, and remembers whether it has noticed that."""

import threading
from collections.abc import Callable
from typing import Literal

CancelReason = Literal["lost", "expired", "time-limit", "closing"]


class CancellationEvent(threading.Event):
    """`is_set` and `wait` are the handler's, because they count as noticing. The library reads `is_requested`."""

    listener: Callable[[], None] | None = None
    reason: CancelReason | None = None  # It stays None if only the application has set the event.
    is_noticed = False

    @property
    def is_requested(self) -> bool:
        return super().is_set()

    def request(self, reason: CancelReason) -> None:
        self.reason = reason
        self.set()

    def notice(self) -> CancelReason | None:
        reason = self.reason
        if reason is not None:
            self.is_noticed = True
        return reason

    def set(self) -> None:
        super().set()
        listener = self.listener
        if listener is not None:
            listener()

    def is_set(self) -> bool:
        return self._shown(super().is_set())

    def wait(self, timeout: float | None = None) -> bool:
        return self._shown(super().wait(timeout))

    def _shown(self, is_set: bool) -> bool:
        if is_set:
            self.notice()
        return is_set
