"""What a worker tells the cluster about a job."""

from collections.abc import Sequence
from typing import Literal, NamedTuple

from .._fields import Command, Word
from .._queues.setup import Policy
from .reasons import MAX_BYTES

_XNACK_MODES = {"fail": "FAIL", "release": "SILENT", "reject": "FATAL"}


class Report(NamedTuple):
    """Failing uses an attempt, releasing does not, and rejecting makes a dead letter."""

    kind: Literal["complete", "fail", "release", "reject"]
    delay_ms: int | None = None  # Without it, the queue's backoff applies.
    reason: str | None = None

    def command(self, policy: Policy, consumer: str, ids: Sequence[str]) -> Command:
        if self.kind == "complete":
            # Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
            owner_check = ["IFOWNER", consumer] if policy.is_limited else []
            return ["XACK", policy.queue, policy.group, *owner_check, *ids]
        words: list[Word] = ["XNACK", policy.queue, policy.group, _XNACK_MODES[self.kind]]
        if self.delay_ms is not None:
            words += ["DELAY", self.delay_ms]
        if self.reason is not None:
            words += ["REASON", self.reason[:MAX_BYTES].encode(errors="replace")]
        return [*words, "IFOWNER", consumer, "IDS", len(ids), *ids]


COMPLETE = Report("complete")
FAIL = Report("fail")
RELEASE = Report("release")
