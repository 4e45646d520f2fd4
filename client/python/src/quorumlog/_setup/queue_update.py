"""Plans what the options `update` and `keep_dead` of a declaration change."""

from collections.abc import Mapping
from typing import Any

from .._values.errors import JobsError
from .._values.fields import DEAD_SUFFIX, Command, Word, as_map
from .._values.log import log
from .options import DEFAULT_TIMEOUT_MS, OF_RETRIES, Options, log_difference, with_defaults
from .read_ahead import ReadAhead

_SHOWN_NAMES = {"redeliver": "timeout", "backoff": "backoff", "maxdeliver": "attempts", "keeplast": "keep_dead"}


def _shown(name: str, value: object) -> str:
    if name == "keeplast":
        return "off" if value is None else str(value)
    if not value:
        return "off"
    return str(value) if name == "maxdeliver" else f"{value} ms"


def updated_policy(queue: str, old: Mapping[str, Any], options: Options) -> dict[str, Any]:
    """Merges the given options into a group's policy, as the CLI's queue create does."""
    given = {name: int(options[name]) for name in OF_RETRIES if name in options}
    if all(old.get(name) == value for name, value in given.items()):
        return dict(old)
    has_policy = old.get("redeliver") or old.get("maxdeliver")
    new = {**old, **(given if has_policy else with_defaults(given))}
    if "backoff" in given:
        new["redeliver"] = new["redeliver"] or DEFAULT_TIMEOUT_MS
        if new["backoff"] < new["redeliver"]:
            mistake = f"a backoff of {new['backoff']} ms, which is below its timeout of {new['redeliver']} ms"
            raise JobsError(f"the queue {queue!r} can't have {mistake}")
    elif new.get("backoff"):
        new["backoff"] = max(new["backoff"], new["redeliver"])
    if new["maxdeliver"]:
        new["deadletter"] = old.get("deadletter") or queue + DEAD_SUFFIX
    return new


def _policy_words(policy: Mapping[str, Any]) -> list[Word]:
    """XGROUP POLICY replaces the whole policy, so the words include what stays."""
    words: list[Word] = []
    for name in ("redeliver", "backoff", "maxpending", "orderby", "maxdeliver", "deadletter"):
        if policy.get(name):
            words += [name.upper(), policy[name]]
        if name == "maxpending" and policy.get("unordered"):
            words.append("UNORDERED")
    return words


class QueueUpdate:
    """It serves one attempt of one declaration, whose transaction includes its commands."""

    def __init__(self, reads: ReadAhead, queue: str, options: Options) -> None:
        self.commands: list[Command] = []
        self._reads = reads
        self._queue = queue
        self._options = options
        self._changes: list[tuple[str, object, object]] = []  # Each has a setting, its new value and its old one.
        self._bounded_stream: str | None = None

    def plan_new_group(self) -> None:
        self._plan_keep_dead(self._queue + DEAD_SUFFIX, is_new=True)

    def plan_existing_group(self, group: str, old: Mapping[str, Any]) -> None:
        if "update" in self._options:
            self._plan_policy(group, old)
        dead_letters = old.get("deadletter") or (self._queue + DEAD_SUFFIX).encode()
        self._plan_keep_dead(dead_letters.decode(errors="replace"), is_new=False)

    def _plan_policy(self, group: str, old: Mapping[str, Any]) -> None:
        new = updated_policy(self._queue, old, self._options)
        self._changes += [(name, new[name], old.get(name)) for name in OF_RETRIES if new.get(name) != old.get(name)]
        if self._changes:
            self.commands.append(["XGROUP", "POLICY", self._queue, group, *_policy_words(new)])

    def _plan_keep_dead(self, stream: str, is_new: bool) -> None:
        wanted = self._options.get("keeplast")
        if wanted is None:
            return
        settings = self._settings_of(stream)
        old = None if settings is None else settings.get("keeplast")
        if old == wanted:
            return
        if "update" in self._options or (is_new and old is None):
            self._bounded_stream = stream
            self.commands.append(["XCFGSET", stream, "KEEPLAST", wanted])
            if not is_new:
                self._changes.append(("keeplast", wanted, old))
        elif settings is not None:
            log_difference(self._queue, "keeplast", wanted, settings)

    def _settings_of(self, stream: str) -> dict[str, Any] | None:
        """Returns None if the user may not read them."""
        try:
            return as_map(self._reads.call("XINFO", "CONFIG", stream))
        except JobsError as error:
            if error.kind not in ("missing", "forbidden"):
                raise
            return {} if error.kind == "missing" else None

    def with_remedy(self, refusal: JobsError) -> JobsError:
        """Names the right that the planned commands need."""
        remedy = f"the option update needs the right manage={self._queue}, and add on its dead letters"
        if self._bounded_stream is not None:
            remedy = f"keep_dead needs the right manage on {self._queue} and {self._bounded_stream}"
        return JobsError(f"{refusal}; {remedy}", kind="forbidden")

    def log_changes(self) -> None:
        for name, new, old in self._changes:
            message = "the queue %r now has %s=%s instead of %s"
            log.info(message, self._queue, _SHOWN_NAMES[name], _shown(name, new), _shown(name, old))
