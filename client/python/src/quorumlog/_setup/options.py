"""Checks the options of a declaration, and fills in their defaults."""

from collections.abc import Mapping

from .._values.errors import JobsError
from .._values.fields import DEAD_SUFFIX
from .._values.log import log

_DEFAULT_TIMEOUT_MS = 30_000
_DEFAULT_BACKOFF_MS = 600_000

UPDATABLE = ("redeliver", "backoff", "maxdeliver", "keeplast")

# The values that were given, under the names that the cluster reports them with. "tracked" and "update" are flags.
Options = Mapping[str, str | int]


def setting_text(value: bytes | int) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


def check_options(options: Options) -> None:
    kept = options.get("trimacked", 0)
    if not str(kept).isdecimal():
        raise JobsError(f"keep_ended needs a number of jobs, such as 10_000, not {kept!r}")
    for name, argument in (("maxdeliver", "attempts"), ("maxpending", "max_in_flight"), ("rate", "rate")):
        if isinstance(options.get(name), float) or str(options.get(name)).startswith("-"):
            raise JobsError(f"{argument} needs a whole number that is not negative, not {options[name]!r}")
    if "unordered" in options and ("maxpending" not in options or "orderby" in options):
        raise JobsError("turning strict_order off needs max_in_flight, and excludes order_by")


def check_tracking(options: Options) -> None:
    if "jobs-maxage" in options and "tracked" not in options:
        raise JobsError("keep_results needs tracked=True")
    if options.get("jobs-maxage") == 0:
        raise JobsError("keep_results needs a positive duration")


def check_update(options: Options) -> None:
    kept = options.get("keeplast", 0)
    if not isinstance(kept, int) or isinstance(kept, bool):
        raise TypeError(f"keep_dead needs a number of dead jobs, such as 1000, not {kept!r}")
    if kept < 0:
        raise ValueError(f"keep_dead must not be negative, but is {kept}")
    if "update" in options:
        for name, argument in (("redeliver", "timeout"), ("maxdeliver", "attempts")):
            if not str(options.get(name, 1)).isdecimal() or int(options.get(name, 1)) == 0:
                raise ValueError(f"with update, {argument} must be positive, but is {options[name]!r}")


def with_defaults(options: Options) -> Options:
    timeout = int(options.get("redeliver", _DEFAULT_TIMEOUT_MS))
    return {"redeliver": timeout, "backoff": max(_DEFAULT_BACKOFF_MS, timeout), "maxdeliver": 5, **options}


def backoff_mistake(queue: str, options: Options) -> str | None:
    """Explains a backoff that was probably meant as the first delay."""
    policy = with_defaults(options)
    timeout, backoff = int(policy["redeliver"]), int(policy["backoff"])
    if backoff >= timeout:
        return None
    return (
        f"the queue {queue!r} can't be created with a backoff of {backoff} ms, which is below its timeout of"
        f" {timeout} ms; backoff is the longest delay, so set the first one in the retry policy of a worker or a route"
    )


def warn_of_mistakes(queue: str, options: Options) -> None:
    """These are no errors, because such a declaration works if the queue exists."""
    if mistake := backoff_mistake(queue, options):
        log.warning("%s", mistake)
    if queue.endswith(DEAD_SUFFIX):
        log.warning("a worker of %r can delete the dead letters that it handles; use the option on_dead instead", queue)
