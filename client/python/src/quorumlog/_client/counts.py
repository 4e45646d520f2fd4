"""Counts a queue's jobs by their state."""

from .._connection.link import Link
from .._counts import JobCounts
from .._values.fields import as_map, scheduled_stream


def read_counts(link: Link, queue: str, group: str) -> JobCounts:
    waiting = as_map(link.call("XINFO", "WAITING", queue, group, "FULL"))
    policy = as_map(link.call("XINFO", "CONFIG", queue, group))
    dead_letters = link.call("XLEN", policy["deadletter"]) if policy.get("deadletter") else 0
    return JobCounts(
        scheduled=link.call("XLEN", scheduled_stream(queue)),
        ready=waiting["ready"],
        running=waiting["in-flight"],
        retrying=waiting["retrying"],
        dead=dead_letters + waiting["exhausted"],
    )
