"""Applies a declaration to the options of a queue that exists, as a cluster would."""

from .._setup.options import UPDATABLE, Options
from .._values.errors import JobsError


def has_strict_order(options: Options) -> bool:
    return options.get("maxpending") == 1 and "unordered" not in options


def redeclared(queue: str, stored: Options, declared: Options) -> Options:
    _refuse_other_order(queue, stored, declared)
    added = ["orderby"] if "maxpending" in stored else ["orderby", "maxpending", "unordered"]
    applied = [*added, *UPDATABLE] if "update" in declared else added
    new = {**stored, **{name: declared[name] for name in applied if name in declared}}
    timeout, backoff = int(new["redeliver"]), int(new["backoff"])
    if backoff < timeout and "backoff" in declared:
        mistake = f"a backoff of {backoff} ms, which is below its timeout of {timeout} ms"
        raise JobsError(f"the queue {queue!r} can't have {mistake}")
    return {**new, "backoff": max(backoff, timeout)}


def _refuse_other_order(queue: str, stored: Options, declared: Options) -> None:
    old, new = stored.get("orderby"), declared.get("orderby")
    if old and new and old != new:
        raise JobsError(f"CONFLICT the queue {queue!r} is ordered by {old!r}, but is declared with {new!r}")
    if has_strict_order(declared) and "maxpending" in stored and not has_strict_order(stored):
        problem = "has a limit without strict order, but is declared with strict order"
        raise JobsError(f"CONFLICT the queue {queue!r} {problem}")
