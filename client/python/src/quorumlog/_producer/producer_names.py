"""Lends IDMP producer names. A name serves one request at a time, so the stream knows all IDs that may be repeated."""

import time
import uuid
from typing import Any

from .._values.fields import Command, NewJob

_LONGEST_REQUEST = 5


def last_safe_repeat(config: dict[str, Any]) -> float:
    """Returns until when a request that is sent now can be repeated, before the stream may forget its IDs."""
    return time.monotonic() + float(config["idmp-duration"]) - _LONGEST_REQUEST


class Name:
    def __init__(self) -> None:
        self._text = uuid.uuid4().hex
        self._last_id = 0

    def command(self, job: NewJob) -> Command:
        self._last_id += 1
        return job.command("IDMP", self._text, self._last_id)


class ProducerNames:
    def __init__(self) -> None:
        self._free: list[Name] = []

    def take(self) -> Name:
        try:
            return self._free.pop()
        except IndexError:
            return Name()

    def put(self, name: Name) -> None:
        """Must not follow a lost reply. A silent node may run that request later, when its IDs must still be known."""
        self._free.append(name)
