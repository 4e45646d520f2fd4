"""Applies a declaration to the options of a queue that exists, as a cluster would."""

from .._setup.options import UPDATABLE, Options
from .._values.errors import JobsError


def has_strict_order(options: Options) -> bool:
    return options.get("maxpending") == 1 and "unordered" not in options


def redeclared(queue: str, stored: Options, declared: Options) -> Options:
    added = [] if "maxpending" in stored else ["maxpending", "unordered"]
    if "orderby" not in stored:
        added.append("orderby")
    applied = [*added, *UPDATABLE] if "update" in declared else added
    new = {**stored, **{name: declared[name] for name in applied if name in declared}}
    _require_order(queue, new, declared)
    timeout, backoff = int(new["redeliver"]), int(new["backoff"])
    if backoff < timeout and "backoff" in declared:
        mistake = f"a backoff of {backoff} ms, which is below its timeout of {timeout} ms"
        raise JobsError(f"the queue {queue!r} can't have {mistake}")
    return {**new, "backoff": max(backoff, timeout)}


def _require_order(queue: str, merged: Options, declared: Options) -> None:
    field = merged.get("orderby")
    if declared.get("orderby", field) != field:
        problem = f"is ordered by {field!r}, but is declared with {declared['orderby']!r}"
    elif field and "unordered" in merged:
        problem = "would have strict_order off, which excludes order_by"
    elif has_strict_order(declared) and not has_strict_order(merged):
        problem = "has a limit without strict order, but is declared with strict order"
    else:
        return
    raise JobsError(f"CONFLICT the queue {queue!r} {problem}")
