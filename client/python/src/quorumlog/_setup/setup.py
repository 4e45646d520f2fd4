"""Creates queues, and checks their settings. Each method makes one attempt."""

import math
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, Literal, NamedTuple

from .._connection.link import Link, T
from .._values.errors import ErrorKind, JobsError, has_code
from .._values.fields import DEAD_SUFFIX, KEY, TIME, Command, as_map, scheduled_stream
from .._values.log import log
from .key_cancellation import KeyCancellation
from .options import OF_RETRIES, Options, backoff_mistake, check_options, log_difference, setting_text, with_defaults
from .queue_update import QueueUpdate
from .read_ahead import ReadAhead

REFRESH = 60
_MAX_REMEMBERED = 10_000
_OUTSIDE_GROUP = ("trimacked", "tracked", "jobs-maxage", "keeplast", "update")
_OUTSIDE_POLICY = ("rate", "rate-ms", *_OUTSIDE_GROUP)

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


def missing(stream: str, queue: str) -> JobsError:
    return JobsError(
        f"the stream {stream!r} does not exist; declare the queue, or run: queue create {queue} --scheduled",
        kind="missing",
    )


def _several_groups(queue: str, groups: list[str]) -> JobsError:
    return JobsError(f"the queue {queue!r} has {len(groups)} consumer groups; name one of them")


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


def _policy(queue: str, group: str, config: Mapping[str, Any]) -> Policy:
    return Policy(
        queue,
        group,
        timeout=config["redeliver"] / 1000,
        backoff=config.get("backoff", 0) / 1000,
        is_limited="maxpending" in config,
        attempts=int(config["maxdeliver"]),
        dead_letters=setting_text(config.get("deadletter", b"")),
    )


def declared_policy(queue: str, group: str | None, options: Options) -> Policy:
    """Returns the policy of a new group with these options."""
    return _policy(queue, group or "workers", {**with_defaults(options), "deadletter": queue + DEAD_SUFFIX})


def _new_group(queue: str, group: str, options: Options) -> list[Command]:
    check_options(options)
    if mistake := backoff_mistake(queue, options):
        raise JobsError(mistake)
    policy = with_defaults(options)
    words = [word for option in policy.items() if option[0] not in _OUTSIDE_POLICY for word in option]
    commands: list[Command] = [
        ["XGROUP", "CREATE", queue, group, 0, "MKSTREAM"],
        ["XGROUP", "POLICY", queue, group, *words, "DEADLETTER", queue + DEAD_SUFFIX],
    ]
    if "rate" in options:
        commands.append(["XGROUP", "RATE", queue, group, options["rate"], options["rate-ms"]])
    return commands


def _new_tracking(queue: str, groups: list[str], options: Options) -> list[Command]:
    if len(groups) > 1:
        raise JobsError(f"the queue {queue!r} has {len(groups)} consumer groups; name the one that runs tracked jobs")
    outcomes = queue + ":outcomes"
    commands: list[Command] = [["XCFGSET", queue, "JOBS", groups[0], scheduled_stream(queue), outcomes]]
    if "jobs-maxage" in options:
        commands.append(["XCFGSET", outcomes, "MAXAGE", options["jobs-maxage"]])
    return commands


class _Effect(NamedTuple):
    group: str | None
    is_tracked: bool
    updates: tuple[tuple[str, str | int], ...]


class Setup:
    def __init__(self, link: Link) -> None:
        self._link = link
        self._reads = ReadAhead(link)
        self.key_cancellation = KeyCancellation(link)
        self._known: dict[str, tuple[float, dict[str, Any]]] = {}
        # The pending declarations by queue, and then by what each can change after an earlier one.
        self._lazy: dict[str, dict[_Effect, Options]] = {}

    def checked(self, queue: str, is_scheduled: bool) -> dict[str, Any]:
        """Returns the settings of the queue, or of its stream for scheduled jobs, if that is usable."""
        self.declare_if_lazy(queue)
        stream = scheduled_stream(queue) if is_scheduled else queue
        read_at, config = self._known.get(stream, (0, {}))
        if config and time.monotonic() - read_at < REFRESH:
            return config
        config = self._config(stream)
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
        groups = self.groups(queue) if group is None else [group]
        if not groups:
            raise JobsError(f"the queue {queue!r} has 0 consumer groups; declare it", kind="missing")
        if len(groups) > 1:
            raise _several_groups(queue, groups)
        return groups[0]

    def policies(self, groups_by_queue: Mapping[str, str | None]) -> list[Policy]:
        try:
            self._read_ahead(list(groups_by_queue))
            return [self.policy(queue, group) for queue, group in groups_by_queue.items()]
        finally:
            self._reads.clear()

    def _read_ahead(self, queues: list[str]) -> None:
        of_streams: list[Command] = []
        for queue in queues:
            of_streams += [["XINFO", "CONFIG", queue], ["XINFO", "GROUPS", queue]]
            if self._lazy.get(queue):
                of_streams.append(["XINFO", "CONFIG", scheduled_stream(queue)])
        self._reads.fetch(of_streams)
        of_groups: list[Command] = []
        for queue in queues:
            for group in unless("missing", partial(self.groups, queue)) or ():
                of_groups.append(["XINFO", "CONFIG", queue, group])
                if any("rate" in options for options in self._lazy.get(queue, {}).copy().values()):
                    of_groups.append(["XINFO", "WAITING", queue, group, "FULL"])
        self._reads.fetch(of_groups)

    def policy(self, queue: str, named_group: str | None) -> Policy:
        group = self.group(queue, named_group)
        policy = as_map(self._reads.call("XINFO", "CONFIG", queue, group))
        if not policy["redeliver"] or not policy["maxdeliver"]:
            remedy = f"queue create {queue} --group {group} --timeout 30s --attempts 5"
            raise JobsError(f"a worker needs a group with REDELIVER and DEADLETTER; run: {remedy}")
        return _policy(queue, group, policy)

    def declare_later(self, queue: str, group: str | None, options: Options) -> None:
        check_options(options)
        effect = _Effect(group, "tracked" in options, tuple(options.items()) if "update" in options else ())
        self._lazy.setdefault(queue, {}).setdefault(effect, options)

    def adopt_lazy(self, other: "Setup") -> None:
        """Copies another client's pending declarations."""
        for queue, pending in other._lazy.copy().items():
            self._lazy[queue] = pending | self._lazy.get(queue, {})

    def declare_if_lazy(self, queue: str) -> None:
        """Several threads may declare a queue at once, as several processes may."""
        pending = self._lazy.get(queue)
        if pending:
            for effect, options in pending.copy().items():
                self.declare(queue, effect.group, options)
                pending.pop(effect, None)

    def declare(self, queue: str, named_group: str | None, options: Options) -> None:
        """Creates what is missing, as far as the user may see that."""
        update = QueueUpdate(self._reads, queue, options)
        settings = self._config(queue)
        groups = self._visible_groups(queue, options, update) if settings else []
        commands = [] if groups is None else self._plan_group(queue, named_group, groups, options, update)
        config = unless("forbidden", lambda: self._config(scheduled_stream(queue)))
        # After DEL, a scheduled job creates the stream again, but without its settings.
        was_deleted = config and groups == [] and "trimacked" not in settings
        if not settings or was_deleted:
            commands.append(["XCFGSET", queue, "TRIMACKED", options.get("trimacked", 0)])
        elif "trimacked" in options:
            log_difference(queue, "trimacked", options["trimacked"], settings)
        if config:
            _check_purpose(queue, config)
        elif config is not None:
            commands.append(["XCFGSET", scheduled_stream(queue), "SCHEDULE", TIME, queue, "REPLACEBY", KEY])
        tracking = self._tracking(queue, [named_group] if named_group else groups, options, settings)
        if self._create(queue, commands, tracking, update):
            update.log_changes()
            if tracking:
                log.info("the queue %r now tracks jobs", queue)
        else:
            self.declare(queue, named_group, options)
        if "tracked" in options or "jobs-group" in settings:
            self.key_cancellation.note_tracked(queue)

    def _visible_groups(self, queue: str, options: Options, update: QueueUpdate) -> list[str] | None:
        """Returns None if the user may not list them. An update must not be skipped for that reason."""
        try:
            return self.groups(queue)
        except JobsError as error:
            if error.kind != "forbidden":
                raise
            if "update" in options:
                raise update.with_remedy(error) from error
            return None

    def _plan_group(
        self, queue: str, named_group: str | None, groups: list[str], options: Options, update: QueueUpdate
    ) -> list[Command]:
        """Returns the commands that create a missing group. The changes to an existing one go to the update."""
        group = named_group or (groups[0] if groups else "workers")
        if group not in groups:
            update.plan_new_group()
            return _new_group(queue, group, options)
        if named_group or len(groups) == 1:
            policy = as_map(self._reads.call("XINFO", "CONFIG", queue, group))
            self._log_differences(queue, group, options, policy)
            update.plan_existing_group(group, policy)
        elif "update" in options:
            raise _several_groups(queue, groups)
        return []

    def _tracking(
        self, queue: str, groups: list[str] | None, options: Options, settings: dict[str, Any]
    ) -> list[Command]:
        """Returns the commands that turn tracking on, if it is wanted and off."""
        if "tracked" not in options:
            return []
        if "jobs-group" in settings:
            if groups and len(groups) == 1:
                log_difference(queue, "jobs-group", groups[0], settings)
            if "jobs-maxage" in options:
                log_difference(queue, "jobs-maxage", options["jobs-maxage"], settings)
            return []
        return _new_tracking(queue, groups or ["workers"], options)

    def _create(self, queue: str, commands: list[Command], tracking: list[Command], update: QueueUpdate) -> bool:
        """Returns False if another process has created the group first. With XREQUIRE, nothing has run then."""
        if not commands and not tracking and not update.commands:
            return True
        self._reads.forget(queue)
        try:
            self._link.transaction([*commands, *update.commands, *tracking, ["XREQUIRE", queue]])
        except JobsError as error:
            if has_code(error, "BUSYGROUP"):
                return False
            if tracking and error.kind == "forbidden":
                remedy = f"grant manage on {queue} and {queue}:*, or run: queue create {queue} --tracked"
                raise JobsError(f"{error}; to turn tracking on, {remedy}", kind="forbidden") from error
            if update.commands and error.kind == "forbidden":
                raise update.with_remedy(error) from error
            raise
        return True

    def _config(self, stream: str) -> dict[str, Any]:
        return as_map(unless("missing", lambda: self._reads.call("XINFO", "CONFIG", stream)))

    def groups(self, queue: str) -> list[str]:
        return [setting_text(as_map(group)["name"]) for group in self._reads.call("XINFO", "GROUPS", queue)]

    def _log_differences(self, queue: str, group: str, options: Options, policy: dict[str, Any]) -> None:
        actual = dict(policy)
        if "rate" in options:
            actual |= as_map(self._reads.call("XINFO", "WAITING", queue, group, "FULL"))
        for name, wanted in options.items():
            if name not in _OUTSIDE_GROUP and not ("update" in options and name in OF_RETRIES):
                log_difference(queue, name, wanted, actual)
