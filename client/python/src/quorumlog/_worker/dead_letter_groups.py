"""Opens the consumer groups in which on_dead reads dead letters. They neither trim nor copy a letter."""

from collections.abc import Collection
from typing import Any

from .._connection.link import Link, checked
from .._setup.queue_command import QueueCommand, send_all
from .._setup.setup import Policy
from .._values.errors import JobsError, has_code
from .._values.fields import DEAD_SUFFIX, as_map

MAX_CALLS = 10  # A letter is given up after so many calls, because each may crash the process with its other jobs.


class DeadLetterGroups:
    """It stands in for the Setup of the worker that calls on_dead."""

    def __init__(self, link: Link, job_group: str) -> None:
        self.job_group = job_group
        self._link = link
        self._group = "on-dead:" + job_group
        self._starts: dict[str, str] = {}  # Where a missing group starts, unless that is the end of its stream.

    def policies(self, streams: Collection[str]) -> list[Policy]:
        self._check_rights(streams)
        try:
            replies = send_all(self._link, [self._opening(stream) for stream in streams])
            return [self._policy(*each) for each in zip(streams, replies, strict=True)]
        except JobsError as error:
            if error.kind == "full":
                for stream in set(streams) - self._starts.keys():
                    self._remember_end(stream)
            raise

    def _check_rights(self, streams: Collection[str]) -> None:
        """No message has the ID 0-0, so acknowledging it only checks the right to consume."""
        replies = self._link.call_all([["XACK", stream, self._group, "0-0"] for stream in streams])
        for stream, reply in zip(streams, replies, strict=True):
            if has_code(reply, "NOPERM"):
                raise JobsError(f"{reply}; on_dead needs consume on {stream}") from reply
            checked(reply)

    def _opening(self, stream: str) -> QueueCommand:
        start = self._starts.get(stream, "$")
        return QueueCommand("OPEN", stream.removesuffix(DEAD_SUFFIX), self.job_group, (("ondead", start),))

    def _policy(self, stream: str, reply: dict[str, Any]) -> Policy:
        self._starts[stream] = "0"  # If the stream is deleted later, all of its letters are new.
        timeout_ms = as_map(reply["ondead-policy"])["redeliver"]
        return Policy(stream, self._group, timeout_ms / 1000, 0, False, MAX_CALLS, None)

    def _remember_end(self, stream: str) -> None:
        """The worker runs jobs while it can't create the group, and their letters must not be skipped."""
        last = self._link.call("XREVRANGE", stream, "+", "-", "COUNT", 1)
        self._starts[stream] = last[0][0].decode() if last else "0"
