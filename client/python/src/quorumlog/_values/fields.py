"""Converts a job's fields and times to what the cluster stores."""

import json
import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

Duration = float | timedelta
Value = str | bytes | float | bool
Fields = Mapping[str, Value]
Word = str | bytes | int
Command = Sequence[Word]

TIME = "job-at"
KEY = "job-key"
TYPE = "job-type"
UNSET = "job-unset"
DEAD_SUFFIX = ":dead"


def as_json(payload: object) -> dict[str, str]:
    """Returns the fields of a job with this payload, which `Job.json` reads."""
    return {"data": json.dumps(payload, allow_nan=False)}


def encode(fields: Fields) -> dict[str, bytes]:
    return {name: _encode(name, value) for name, value in fields.items()}


def _encode(name: object, value: object) -> bytes:
    if not isinstance(name, str) or name in (TIME, KEY):
        raise ValueError(f"the field name {name!r} is reserved, or is not text")
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    if isinstance(value, str):
        return value.encode()
    if isinstance(value, int | float):
        return json.dumps(value).encode()
    raise TypeError(f"the field {name!r} must be text, bytes, a number or a boolean, not {type(value)}; see as_json")


def as_text(value: object) -> str:
    """Returns what a command would send. For a member of an enum of text, `str` and formatting give its name."""
    return str.__str__(value) if isinstance(value, str) else str(value)


def as_map(words: Sequence[Any] | None) -> dict[str, Any]:
    pairs = iter(words or ())
    return {name.decode(errors="replace"): value for name, value in zip(pairs, pairs, strict=True)}


def split_serial(words: Sequence[bytes] | None) -> tuple[str | None, dict[str, bytes]]:
    """Returns a message's serial if it looks tracked, and its other fields. Elsewhere, job-serial is ordinary."""
    match words:
        case [b"job-serial", serial, b"job-key", *_] if serial.isdigit():
            return serial.decode(), as_map(words[2:])
    return None, as_map(words)


def seconds(duration: Duration) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else float(duration)
    if math.isnan(value):
        raise ValueError("a duration is not a number")
    return value


def millis(duration: Duration) -> int:
    """Rounds up, so that nothing is early."""
    return math.ceil(round(max(0, seconds(duration)) * 1000, 4))


def with_units(duration: Duration) -> str:
    """Each number may have only nine digits."""
    whole, rest = divmod(millis(duration), 1000)
    return f"{whole}s{rest}ms" if rest else f"{whole}s"


def time_text(when: datetime | Duration) -> str:
    if not isinstance(when, datetime):
        return "+" + with_units(when)
    if when.utcoffset() is None:
        raise ValueError(f"{when} needs a time zone; for this machine's, call astimezone()")
    return when.isoformat() if when.year > 2001 else "0"


def is_rule(time: str) -> bool:
    """Returns whether a job with this time recurs."""
    return time.strip().lower().startswith(("cron", "every"))


def without_overlap(rule: str) -> str:
    return re.sub(r" skip-if-\w+$", "", rule)


def scheduled_stream(queue: str) -> str:
    return queue + ":scheduled"


@dataclass(frozen=True)
class NewJob:
    """A job that is about to be sent. It has a time if it is scheduled."""

    queue: str
    fields: dict[str, bytes]
    time: str | None = None
    key: str | None = None

    @property
    def stream(self) -> str:
        return self.queue if self.time is None else scheduled_stream(self.queue)

    def has(self, field: str) -> bool:
        reserved = {TIME: self.time, KEY: self.key}
        return field in self.fields or reserved.get(field) is not None

    def size(self) -> int:
        """An upper bound on the bytes of its command."""
        return 512 + sum(32 + 4 * len(name) + len(value) for name, value in self.fields.items())

    def command(self, *options: Word) -> Command:
        words: list[Word] = ["XADD", self.stream, "NOMKSTREAM", *options]
        words += ["NOKEY", "*"] if self.time is not None and self.key is None else ["*"]
        for field in self.fields.items():
            words += field
        if self.time is not None or not self.fields:  # A message needs at least one field.
            words += [TIME, self.time or "0"]
        return words if self.key is None else [*words, KEY, self.key]

    def id_from(self, reply: Any) -> str:
        return str(reply, "ascii")
