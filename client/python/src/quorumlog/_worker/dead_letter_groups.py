"""Creates and checks the consumer groups in which on_dead reads dead letters. They neither trim nor copy a letter."""

from collections.abc import Mapping
from typing import Any

from .._connection.link import Link, checked
from .._setup.options import DEFAULT_BACKOFF_MS, DEFAULT_TIMEOUT_MS
from .._setup.setup import Policy, Setup, unless
from .._values.errors import JobsError, has_code
from .._values.fields import DEAD_SUFFIX, Command, as_map, millis

MAX_CALLS = 10  # A letter is given up after so many calls, because each may crash the process with its other jobs.


class DeadLetterGroups:
    """It stands in for the Setup of the worker that calls on_dead."""

    def __init__(self, setup: Setup, link: Link, job_group: str) -> None:
        self.job_group = job_group
        self._setup = setup
        self._link = link
        self._group = "on-dead:" + job_group
        self._starts: dict[str, str] = {}  # Where a missing group starts, unless that is the end of its stream.

    def policies(self, streams: Mapping[str, str | None]) -> list[Policy]:
        sources = self._setup.policies({stream.removesuffix(DEAD_SUFFIX): self.job_group for stream in streams})
        settings = self._link.call_all([["XINFO", "CONFIG", stream] for stream in streams])
        groups = self._link.call_all([["XINFO", "CONFIG", stream, self._group] for stream in streams])
        # No message has this ID, so this only checks the right to consume.
        rights = self._link.call_all([["XACK", stream, self._group, "0-0"] for stream in streams])
        try:
            return [self._policy(*each) for each in zip(sources, settings, groups, rights, strict=True)]
        except JobsError as error:
            if error.kind == "full":
                for stream in streams.keys() - self._starts.keys():
                    self._remember_end(stream)
            raise

    def _remember_end(self, stream: str) -> None:
        """The worker runs jobs while it can't create the group, and their letters must not be skipped."""
        last = self._link.call("XREVRANGE", stream, "+", "-", "COUNT", 1)
        self._starts[stream] = last[0][0].decode() if last else "0"

    def _policy(self, source: Policy, settings: Any, group: Any, right: Any) -> Policy:
        stream = source.queue + DEAD_SUFFIX
        if source.dead_letters != stream:
            actual = f"the queue {source.queue!r} sends them to {source.dead_letters!r}"
            raise JobsError(f"on_dead needs the dead letters in {stream!r}, but {actual}")
        command = f"queue create {source.queue} --group {source.group} --on-dead"
        try:
            checked(right)
            _refuse_trimming(stream, _config(settings))
            timeout_ms = _config(group)["redeliver"] if _config(group) else self._create(stream, source)
        except JobsError as error:
            if not has_code(error, "NOPERM"):
                raise
            remedy = f"on_dead needs consume on {stream}; to create its group, grant manage, or run: {command}"
            raise JobsError(f"{error}; {remedy}") from error
        if not timeout_ms:
            raise JobsError(f"the group {self._group!r} of {stream!r} lacks REDELIVER; run: {command}")
        self._starts[stream] = "0"  # If the stream is deleted later, all of its letters are new.
        return Policy(stream, self._group, timeout_ms / 1000, 0, False, MAX_CALLS, None)

    def _create(self, stream: str, source: Policy) -> int:
        """Returns the group's timeout in milliseconds."""
        timeout_ms = min(DEFAULT_TIMEOUT_MS, millis(source.timeout))
        start = self._starts.get(stream, "$")
        commands: list[Command] = [
            ["XGROUP", "CREATE", stream, self._group, start, "MKSTREAM"],
            ["XGROUP", "POLICY", stream, self._group, "REDELIVER", timeout_ms, "BACKOFF", DEFAULT_BACKOFF_MS],
            ["XREQUIRE", stream],
        ]
        try:
            self._link.transaction(commands)
        except JobsError as error:
            if not has_code(error, "BUSYGROUP"):
                raise
        return timeout_ms


def _config(reply: Any) -> dict[str, Any]:
    return as_map(unless("missing", lambda: checked(reply)))


def _refuse_trimming(stream: str, settings: dict[str, Any]) -> None:
    if "trimacked" in settings:
        remedy = f"run: xcfgset {stream} trimacked off"
        raise JobsError(f"the stream {stream!r} has TRIMACKED, so on_dead would delete its letters; {remedy}")
