"""Reads what the cluster has added to a dead letter.

This module must keep its name, because a pickled Death contains it.
"""

import re
from dataclasses import dataclass

_ADDED_FIELDS = [f"dead-letter-{name}" for name in ("reason", "stream", "id", "group", "deliveries")]


@dataclass(frozen=True)
class Death:
    """How a job has died. `id` is that of its message in the queue.

    `attempts` is 0 if that is unknown. `reason` is the last attempt's error, and is None after a crash.
    """

    queue: str
    id: str
    attempts: int
    reason: str | None


def split_dead_letter(letter: dict[str, bytes]) -> tuple[Death, str | None, dict[str, bytes]]:
    """Returns the death, the group in which the job has died, and the job's own fields."""
    stored = dict(letter)
    added = [stored.pop(name).decode(errors="replace") if name in stored else None for name in _ADDED_FIELDS]
    reason, queue, message_id, group, deliveries = added
    # A rejected job that could not be moved at once has the highest possible count.
    attempts = int(deliveries) if deliveries and re.fullmatch("[0-9]{1,9}", deliveries) else 0
    return Death(queue or "", message_id or "", attempts, reason), group, stored
