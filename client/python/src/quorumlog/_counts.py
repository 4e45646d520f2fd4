"""Counts a queue's jobs by their state."""

from dataclasses import dataclass

from ._connection.link import Link
from ._values.fields import as_map, scheduled_stream


@dataclass(frozen=True)
class JobCounts:
    """`scheduled` includes recurring jobs. Queues that share a stream of dead letters each count all of it."""

    scheduled: int = 0
    ready: int = 0
    running: int = 0
    retrying: int = 0
    dead: int = 0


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
