"""Stores which queues are bound to an exchange, so that a task also reaches the queues that its sender doesn't know."""

import re
from typing import NamedTuple

from .._connection.link import Link
from .._values.errors import JobsError
from .._values.fields import as_map

_VERSION = b"1"


class Binding(NamedTuple):
    """An entry of kombu's routing table. Only a topic exchange has patterns, which are regular expressions."""

    key: str
    pattern: str | None
    queue: str

    def matches(self, routing_key: str) -> bool:
        return bool(re.match(self.pattern, routing_key)) if self.pattern else routing_key == self.key


class Bindings:
    def __init__(self, link: Link, prefix: str) -> None:
        self._link = link
        self._prefix = prefix

    def of(self, exchange: str) -> list[Binding]:
        stream = self._stream(exchange)
        entries = [as_map(fields) for _, fields in self._link.ask("XRANGE", stream, "-", "+")]
        if any(entry.get("version") != _VERSION for entry in entries):
            raise JobsError(f"the stream {stream!r} has a binding in an unknown format; upgrade quorumlog")
        return [
            Binding(each["key"].decode(), each["pattern"].decode() or None, each["queue"].decode()) for each in entries
        ]

    def add(self, exchange: str, binding: Binding) -> None:
        """Two workers may add the same binding, which is harmless."""
        stream = self._stream(exchange)
        fields = ["key", binding.key, "pattern", binding.pattern or "", "queue", binding.queue]
        try:
            if binding not in self.of(exchange):
                self._link.ask("XADD", stream, "*", "version", _VERSION, *fields)
        except JobsError as error:
            if error.kind != "forbidden":
                raise
            raise JobsError(
                f"a worker of {binding.queue!r} needs the rights read and add on {stream}: {error}"
            ) from error

    def _stream(self, exchange: str) -> str:
        return f"{self._prefix}{exchange}:bindings"
