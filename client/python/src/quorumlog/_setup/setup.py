"""Declares and opens queues, and checks their settings. Each method makes one attempt."""

import math
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from .._connection.link import Link, T
from .._values.errors import ErrorKind, JobsError
from .._values.fields import KEY, TIME, as_map, scheduled_stream
from .key_cancellation import KeyCancellation
from .options import Options, setting_text
from .queue_command import QueueCommand, missing, send, send_all

REFRESH = 60
_MAX_REMEMBERED = 10_000

Overlap = Literal["allow", "skip-if-waiting", "skip-if-unfinished"]


@dataclass(frozen=True)
class Policy:
    queue: str
    group: str
    timeout: float
    backoff: float
    is_limited: bool  # It has ORDERBY or MAXPENDING.
    attempts: int
    dead_letters: str | None  # The stream for them, which only a group of on_dead lacks.

    def expiry(self, attempt: int) -> float:
        """Returns for how long a handler may run without a renewal. Under a limit, that is its attempt's timeout."""
        return self.timeout_of(attempt) if self.is_limited else math.inf

    def timeout_of(self, attempt: int) -> float:
        doubled = math.ldexp(self.timeout, min(attempt, 64) - 1)
        return max(self.timeout, min(doubled, self.backoff))


def unless(kind: ErrorKind, request: Callable[[], T]) -> T | None:
    try:
        return request()
    except JobsError as error:
        if error.kind == kind:
            return None
        raise


def _check_purpose(queue: str, config: dict[str, Any]) -> None:
    found = [setting_text(config.get(name, b"")) for name in ("schedule-field", "schedule-target", "replaceby")]
    if found not in ([TIME, queue, KEY], ["", "", KEY]):  # An operator may have turned SCHEDULE off for a while.
        stream = scheduled_stream(queue)
        raise JobsError(f"the stream {stream!r} serves another purpose; delete it, or give the queue another name")


def policy_of(queue: str, group: str, config: Mapping[str, Any]) -> Policy:
    return Policy(
        queue,
        group,
        timeout=config["redeliver"] / 1000,
        backoff=config.get("backoff", 0) / 1000,
        is_limited="maxpending" in config,
        attempts=int(config["maxdeliver"]),
        dead_letters=setting_text(config.get("deadletter", b"")),
    )


def _worker_policy(queue: str, reply: dict[str, Any]) -> Policy:
    group, config = setting_text(reply["group"]), as_map(reply["policy"])
    if not config["redeliver"] or not config["maxdeliver"]:
        remedy = f"queue create {queue} --group {group} --timeout 30s --attempts 5"
        raise JobsError(f"a worker needs a group with REDELIVER and DEADLETTER; run: {remedy}")
    return policy_of(queue, group, config)


def _declaration(queue: str, group: str | None, options: Options) -> QueueCommand:
    given = [option for option in options.items() if option[0] != "update"]
    return QueueCommand("UPDATE" if "update" in options else "DECLARE", queue, group, (*given, ("scheduled", 1)))


class Setup:
    def __init__(self, link: Link) -> None:
        self._link = link
        self.key_cancellation = KeyCancellation(link)
        self._known: dict[str, tuple[float, dict[str, Any]]] = {}
        self._lazy: dict[str, dict[QueueCommand, None]] = {}  # Each queue has an ordered set of pending declarations.
        self._capped: set[tuple[str, str]] = set()  # The queues and groups that were declared with attempts.

    def checked(self, queue: str, is_scheduled: bool) -> dict[str, Any]:
        """Returns the settings of the queue, or of its stream for scheduled jobs, if that is usable."""
        self.declare_if_lazy(queue)
        stream = scheduled_stream(queue) if is_scheduled else queue
        read_at, config = self._known.get(stream, (0, {}))
        if config and time.monotonic() - read_at < REFRESH:
            return config
        config = as_map(unless("missing", lambda: self._link.call("XINFO", "CONFIG", stream)))
        if not config:
            raise missing(stream, queue)
        if is_scheduled:
            _check_purpose(queue, config)
        if len(self._known) >= _MAX_REMEMBERED:
            self._known.clear()
        self._known[stream] = time.monotonic(), config
        return config

    def known_idmp_max_size(self, stream: str) -> int:
        """Returns how many of a producer's IDs the stream remembered at the last check, or else 1."""
        _, config = self._known.get(stream, (0, {}))
        return int(config.get("idmp-maxsize", 1))

    def group(self, queue: str, group: str | None) -> str:
        """Checks the queue, and returns the named group, or else its only one."""
        self.checked(queue, False)
        if group is not None:
            return group
        (reply,) = send_all(self._link, [QueueCommand("OPEN", queue, None)])
        return setting_text(reply["group"])

    def groups(self, queue: str) -> list[str]:
        return [setting_text(as_map(group)["name"]) for group in self._link.call("XINFO", "GROUPS", queue)]

    def policies(self, groups_by_queue: Mapping[str, str | None]) -> list[Policy]:
        self.declare_if_lazy(*groups_by_queue)
        replies = send_all(self._link, [QueueCommand("OPEN", *each) for each in groups_by_queue.items()])
        return [_worker_policy(*each) for each in zip(groups_by_queue, replies, strict=True)]

    def allow_attempts(self, policy: Policy, attempts: int) -> Policy:
        """Raises the group's limit, unless this client has declared one, which `update` would restore at each start."""
        if attempts <= policy.attempts or (policy.queue, policy.group) in self._capped:
            return policy
        command = QueueCommand("OPEN", policy.queue, policy.group, (("mindeliver", attempts),))
        return _worker_policy(policy.queue, send(self._link, command))

    def declare_later(self, queue: str, group: str | None, options: Options) -> None:
        declaration = _declaration(queue, group, options)
        pending = self._lazy.setdefault(queue, {})
        if declaration.mode == "UPDATE":
            pending.pop(declaration, None)  # The latest update must run last.
        pending[declaration] = None

    def adopt(self, other: "Setup") -> None:
        """Copies another client's pending declarations, and respects the attempts that it has declared."""
        for queue, pending in other._lazy.copy().items():
            self._lazy[queue] = pending | self._lazy.get(queue, {})
        self._capped |= other._capped

    def declare_if_lazy(self, *queues: str) -> None:
        """Several threads may declare a queue at once, as several processes may."""
        while oldest := [each for queue in queues for each in list(self._lazy.get(queue, ()))[:1]]:
            for declaration, reply in zip(oldest, send_all(self._link, oldest), strict=True):
                self._on_declared(declaration, reply)
                self._lazy[declaration.queue].pop(declaration, None)

    def declare(self, queue: str, group: str | None, options: Options) -> None:
        declaration = _declaration(queue, group, options)
        self._on_declared(declaration, send(self._link, declaration))

    def _on_declared(self, declaration: QueueCommand, reply: dict[str, Any]) -> None:
        options = dict(declaration.options)
        if "maxdeliver" in options and "group" in reply:
            self._capped.add((declaration.queue, setting_text(reply["group"])))
        if "tracked" in options:
            self.key_cancellation.note_tracked(declaration.queue)
