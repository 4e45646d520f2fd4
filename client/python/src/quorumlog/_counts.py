"""The numbers of a queue's jobs in each state.

This module must keep its name, because a pickled JobCounts contains it.
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class JobCounts:
    """`scheduled` includes recurring jobs. Queues that share a stream of dead letters each count all of it."""

    scheduled: int = 0
    ready: int = 0
    running: int = 0
    retrying: int = 0
    dead: int = 0
