"""What a worker tells the cluster about a job."""

from collections.abc import Callable, Sequence
from typing import Literal, NamedTuple

from .._setup.setup import Policy
from .._values.errors import JobsError, has_code
from .._values.fields import Command, Word
from .._values.log import log
from .._values.reasons import cut

_XNACK_MODES = {"fail": "FAIL", "release": "SILENT", "reject": "FATAL"}


class Report(NamedTuple):
    """Failing uses an attempt, releasing does not, and rejecting makes a dead letter."""

    kind: Literal["complete", "fail", "release", "reject"]
    delay_ms: int | None = None  # Without it, the queue's backoff applies.
    reason: str | None = None
    is_tracked: bool = False  # Such a completion has a command to itself.
    result: bytes | int | None = None  # A number is the size of a dropped result.
    # This applies a retry policy to the report once the attempt is known.
    for_attempt: "Callable[[Report, int, float], Report] | None" = None
    progress: bytes | None = None  # The run's last progress, unless the cluster has confirmed that.

    # These are for the failure record.
    stack: str | None = None
    policy_attempts: int | None = None  # The limit of the retry policy that applies.

    @property
    def size(self) -> int:
        """About how many bytes its texts add to a request."""
        if self.kind == "complete":
            return len(self.result) if isinstance(self.result, bytes) else 0
        return sum(len(text) for text in (self.progress, self.reason, self.stack) if text)

    def at(self, attempt: int, random: float) -> "Report":
        """Applies the retry policy, if there is one. The random number from 0 to 1 chooses the jitter."""
        return self if self.for_attempt is None else self.for_attempt(self._replace(for_attempt=None), attempt, random)

    def is_final(self, attempt: int, most_attempts: int) -> bool:
        return self.kind == "reject" or (self.kind == "fail" and attempt >= most_attempts)

    def command(self, policy: Policy, consumer: str, ids: Sequence[str]) -> Command:
        if self.kind == "complete":
            # Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
            return self.completion(policy, consumer if policy.is_limited else None, ids)
        words: list[Word] = ["XNACK", policy.queue, policy.group, _XNACK_MODES[self.kind]]
        if self.delay_ms is not None:
            words += ["DELAY", self.delay_ms]
        if self.reason is not None:
            words += ["REASON", cut(self.reason).encode(errors="replace")]
        if self.reason is not None and self.kind != "release":
            words += [] if self.stack is None else ["STACK", self.stack]
            words += ["ATTEMPTS", min(self.policy_attempts or policy.attempts, policy.attempts)]
        return [*words, "IFOWNER", consumer, "IDS", len(ids), *ids]

    def completion(self, policy: Policy, owner: str | None, ids: Sequence[str]) -> Command:
        owner_check = [] if owner is None else ["IFOWNER", owner]
        if not self.is_tracked:
            return ["XACK", policy.queue, policy.group, *owner_check, *ids]
        words: list[Word] = ["XJOBDONE", policy.queue, policy.group, *ids, *owner_check]
        if self.result is not None:
            words += ["RESULT" if isinstance(self.result, bytes) else "DROPPED", self.result]
        return words

    def fallback(self, job: object, reply: object) -> "Report | None":
        """Returns what to send instead if a node has refused XJOBDONE, because finished work must not run again."""
        if not isinstance(reply, JobsError):
            return None
        if isinstance(self.result, bytes) and reply.kind == "other" and not has_code(reply, "CONFLICT"):
            log.warning("the result of %s is dropped, because the cluster has refused the report: %s", job, reply)
            return self._replace(result=len(self.result))
        return None


COMPLETE = Report("complete")
FAIL = Report("fail")
RELEASE = Report("release")
