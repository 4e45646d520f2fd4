"""Cancels a key's scheduled job, and also its tracked ones if the queue tracks jobs."""

import time

from .._connection.link import Link, checked
from .._values.errors import JobsError
from .._values.fields import Command, as_map, as_text, scheduled_stream
from .._values.reference import MAX_KEY_BYTES, Reference

_RECHECK = 1  # Another process may turn tracking on at any time.
_MAX_REMEMBERED = 10_000


class KeyCancellation:
    """It is thread-safe, and serves all queues of a client."""

    def __init__(self, link: Link) -> None:
        self._link = link
        self._tracked: set[str] = set()
        self._untracked_until: dict[str, float] = {}

    def note_tracked(self, queue: str) -> None:
        self._limit_memory()
        self._tracked.add(queue)

    def attempt(self, queue: str, key: str) -> bool:
        plain: Command = ["XCANCEL", scheduled_stream(queue), key]
        latest = Reference("key", key if isinstance(key, bytes) else as_text(key).encode())
        try:
            if 0 < len(latest.name) <= MAX_KEY_BYTES and self._is_tracked(queue):
                return self._cancel_both(queue, latest, plain)
        except JobsError as error:
            if error.kind not in ("missing", "forbidden"):  # A user may have rights only on the schedule.
                raise
            self._tracked.discard(queue)
            self._note_untracked(queue)
        return bool(self._link.call(*plain))

    def _cancel_both(self, queue: str, latest: Reference, plain: Command) -> bool:
        verdict, count = self._link.transaction([["XJOBCANCEL", queue, bytes(latest), "EARLIER"], plain])
        return bool(checked(verdict)[0] or checked(count))

    def _is_tracked(self, queue: str) -> bool:
        if queue in self._tracked:
            return True
        if time.monotonic() < self._untracked_until.get(queue, 0):
            return False
        if "jobs-group" in as_map(self._link.call("XINFO", "CONFIG", queue)):
            self.note_tracked(queue)
            return True
        self._note_untracked(queue)
        return False

    def _note_untracked(self, queue: str) -> None:
        self._limit_memory()
        self._untracked_until[queue] = time.monotonic() + _RECHECK

    def _limit_memory(self) -> None:
        if len(self._tracked) + len(self._untracked_until) >= _MAX_REMEMBERED:
            self._untracked_until.clear()
            self._tracked.clear()
