"""Logs the start and the end of an outage once, however many of a worker's threads run into it."""

import threading

from .._values.log import log


class Outages:
    def __init__(self, subject: str) -> None:
        self._subject = subject
        self._lock = threading.Lock()
        self._causes_by_thread: dict[int, str] = {}

    def on_failure(self, error: Exception) -> None:
        with self._lock:
            if not self._causes_by_thread:
                log.warning("%s waits for the cluster: %s", self._subject, error)
            self._causes_by_thread[threading.get_ident()] = repr(error)

    def on_success(self) -> None:
        with self._lock:
            cause = self._causes_by_thread.pop(threading.get_ident(), None)
            if cause and not self._causes_by_thread:
                log.info("%s continues", self._subject)

    def cause(self) -> str | None:
        causes = self._causes_by_thread.copy()
        return next(iter(causes.values()), None)
