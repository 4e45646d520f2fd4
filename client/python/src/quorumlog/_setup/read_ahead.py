"""Pipelines the reads that a thread is about to make, so that many queues take no more round trips than one."""

import threading
from collections.abc import Sequence
from typing import Any

from .._connection.link import Link, checked
from .._values.fields import Command, Word, scheduled_stream


class ReadAhead(threading.local):
    def __init__(self, link: Link) -> None:
        self._link = link
        self._replies: dict[tuple[Word, ...], Any] = {}

    def fetch(self, commands: Sequence[Command]) -> None:
        for command, reply in zip(commands, self._link.call_all(commands), strict=True):
            self._replies[tuple(command)] = reply

    def call(self, *command: Word) -> Any:
        return checked(self._replies[command]) if command in self._replies else self._link.call(*command)

    def forget(self, queue: str) -> None:
        """Forgets the replies about a queue that is about to change."""
        streams = {queue, scheduled_stream(queue)}
        self._replies = {command: reply for command, reply in self._replies.items() if streams.isdisjoint(command)}

    def clear(self) -> None:
        self._replies.clear()
