"""Checks the options of a declaration, and fills in their defaults."""

from collections.abc import Mapping

from .._values.errors import JobsError
from .._values.fields import DEAD_SUFFIX

_DEFAULT_TIMEOUT_MS = 30_000
_DEFAULT_BACKOFF_MS = 600_000

UPDATABLE = ("redeliver", "backoff", "maxdeliver", "keeplast")

_POSITIVE = {
    "redeliver": "timeout",
    "backoff": "backoff",
    "maxdeliver": "attempts",
    "maxpending": "max_in_flight",
    "rate": "rate",
    "rate-ms": "rate",
    "jobs-maxage": "keep_results",
}

# The values that were given, under the names that the cluster reports them with. "tracked" and "update" are flags.
Options = Mapping[str, str | int]


def setting_text(value: bytes | int) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


def check_options(options: Options) -> None:
    """Finds the mistakes that a node would otherwise report only at a lazy queue's first use."""
    for name, argument in _POSITIVE.items():
        value = options.get(name, 1)
        if not str(value).isdecimal() or int(value) == 0:
            kind = "whole number" if name in ("maxdeliver", "maxpending", "rate") else "duration"
            raise JobsError(f"{argument} needs a positive {kind}, not {value!r}")
    ended, dead = options.get("trimacked", 0), options.get("keeplast", 0)
    if not str(ended).isdecimal():
        raise JobsError(f"keep_ended needs a number of jobs, such as 10_000, not {ended!r}")
    if not isinstance(dead, int) or isinstance(dead, bool):
        raise TypeError(f"keep_dead needs a number of dead jobs, such as 1000, not {dead!r}")
    if dead < 0:
        raise ValueError(f"keep_dead must not be negative, but is {dead}")
    if "unordered" in options and ("maxpending" not in options or "orderby" in options):
        raise JobsError("turning strict_order off needs max_in_flight, and excludes order_by")
    if "jobs-maxage" in options and "tracked" not in options:
        raise JobsError("keep_results needs tracked=True")


def with_defaults(options: Options) -> Options:
    timeout = int(options.get("redeliver", _DEFAULT_TIMEOUT_MS))
    return {"redeliver": timeout, "backoff": max(_DEFAULT_BACKOFF_MS, timeout), "maxdeliver": 5, **options}


def check_queue(queue: str, options: Options) -> None:
    """With `update`, only the cluster knows the timeout that the backoff must reach."""
    policy = with_defaults(options)
    if "update" not in options and int(policy["backoff"]) < int(policy["redeliver"]):
        raise JobsError(
            f"the queue {queue!r} can't have a backoff of {policy['backoff']} ms, which is below its timeout of"
            f" {policy['redeliver']} ms; backoff is the longest delay, so declare a shorter timeout, or set the first"
            " delay in the retry policy of a worker or a route"
        )
    if queue.endswith(DEAD_SUFFIX):
        raise JobsError(
            f"{queue!r} can't be declared, because its workers would delete dead letters; use the option on_dead, or"
            f" a name that does not end in {DEAD_SUFFIX}"
        )
