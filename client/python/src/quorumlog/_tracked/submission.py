"""Describes a tracked job that is to be added."""

import uuid
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import Any, Literal, get_args

from .._values.fields import Command, Duration, Fields, NewJob, Word, as_text, millis, time_text
from .._values.middleware import running_job
from .._values.reference import Reference
from .job_record import DEAD_REASON

Until = Literal["ended", "started"]

_ADDED = 1  # The other codes of XJOBADD mean a duplicate and a replacement.


@dataclass(frozen=True)
class Submission:
    """One job of `Queue.submit_all`, with the options of `Queue.submit`."""

    fields: Fields
    _: KW_ONLY
    key: str | None = None
    until: Until | None = None
    replace: bool = False
    delay: Duration | None = None
    at: datetime | None = None

    def __post_init__(self) -> None:
        if self.key is not None:
            Reference.of_key(self.key)
        if self.until not in (None, *get_args(Until)):
            raise ValueError(f"until must be one of {get_args(Until)}, not {self.until!r}")
        if self.replace and self.key is None:
            raise ValueError("replace needs the key of the job to replace")
        if self.replace and self.until == "ended":
            raise ValueError("only a job that has not started can be replaced; remove until='ended'")
        if self.delay is not None and self.at is not None:
            raise ValueError("a submission takes either delay or at, but not both")
        if not isinstance(self.at, datetime | None) or isinstance(self.delay, datetime):
            raise TypeError("at needs a datetime, and delay needs a timedelta or a number of seconds")

    def _new_job(self, queue: str, encoded: dict[str, bytes]) -> "NewTrackedJob":
        if DEAD_REASON in encoded:
            raise ValueError(f"the field name {DEAD_REASON!r} is reserved in a tracked job; rename it")
        when = self.delay if millis(self.delay or 0) > 0 else self.at
        time = None if when is None else time_text(when)
        predecessor = self._predecessor(queue)
        until = self.until or ("started" if self.replace or predecessor else "ended")
        key = as_text(self.key or uuid.uuid4().hex)
        return NewTrackedJob(queue, encoded, time, key, until, self.replace, predecessor)

    def _predecessor(self, queue: str) -> str | None:
        """Without a time, a handler's own key stays a duplicate, or one that triggers itself would run forever."""
        job = running_job.get()
        is_for_later = self.delay is not None or self.at is not None
        if job is None or job._has_ended or job.queue != queue or not is_for_later or self.until or self.replace:
            return None
        own = Reference("key", job.id.encode()).as_id()
        return own.prefix if own and own.key == self.key else None


class HolderId(str):
    """The ID that a submission returns if it has added no job, because its key had a holder."""


@dataclass(frozen=True)
class NewTrackedJob(NewJob):
    key: str = ""
    until: Until = "ended"
    replace: bool = False
    # The serial of the job whose handler submits its own key. `until` then serves only the outbox.
    predecessor: str | None = None

    @property
    def stream(self) -> str:
        """The queue's own stream remembers the IDMP IDs, even of delayed jobs."""
        return self.queue

    def size(self) -> int:
        return super().size() + len(self.key.encode())

    def command(self, *options: Word) -> Command:
        words: list[Word] = ["XJOBADD", self.queue, self.key]
        if self.predecessor:
            words += ["AFTER", self.predecessor]
        elif self.replace:
            words += ["REPLACE", "RETRYING"]
        elif self.until == "started":
            words += ["UNTIL", "STARTED"]
        if self.time is not None:
            words += ["AT", self.time]
        words += [*options, "FIELDS"]
        for field in self.fields.items():
            words += field
        return words

    def id_from(self, reply: Any) -> str:
        code, serial = reply
        job_id = f"{serial.decode()}:{self.key}"
        return job_id if code == _ADDED else HolderId(job_id)
